#pragma once
#include <openssl/types.h>

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "daemon/core/base/error.hpp"

namespace qw::net {

/// The certificates of a CA file, which all connections share. Parsing a system's bundle takes about 70 ms.
class TrustStore {
 public:
  /// Reads the file, and parses it only if it has changed. An empty name means the system's CAs. Thread-safe.
  static Result<std::shared_ptr<const TrustStore>> load(const std::string& file);
  /// What load() returned last, or null. It reads no file.
  static std::shared_ptr<const TrustStore> last_loaded(const std::string& file);

  TrustStore();
  ~TrustStore();
  TrustStore(const TrustStore&) = delete;
  TrustStore& operator=(const TrustStore&) = delete;

  X509_STORE* native() const { return store_; }
  /// The path of a file in memory with only the first certificate. Empty unless this is a large bundle.
  const std::string& excerpt_path() const;

 private:
  X509_STORE* store_;
  std::size_t content_hash_ = 0;
  std::string excerpt_;
  mutable std::once_flag excerpt_written_;
  mutable int excerpt_file_ = -1;
  mutable std::string excerpt_path_;
};

/// For one login through libpq or MariaDB Connector/C, which accept only a file and parse it every time. The
/// library gets an excerpt of a large bundle, and its TLS context verifies against the shared store instead.
class LibraryTrust {
 public:
  /// Leaves the library's TLS contexts alone.
  LibraryTrust() = default;
  explicit LibraryTrust(std::string ca_file);

  /// The CA file for the library.
  const std::string& file() const { return bundle_ ? bundle_->excerpt_path() : ca_file_; }
  /// Calls the library. This may read the CA file, so it does not belong on the event loop.
  void run(const std::function<void()>& call) const;

 private:
  std::string ca_file_;
  std::shared_ptr<const TrustStore> bundle_;
};

}  // namespace qw::net

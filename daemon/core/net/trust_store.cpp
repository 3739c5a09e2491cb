#include "daemon/core/net/trust_store.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <mutex>
#include <sstream>

namespace qw::net {
namespace {

/// About five certificates. A smaller file costs less than the handshake.
constexpr std::size_t kLargeBundleBytes = 8U << 10U;
/// Beyond this, the stores of files that may no longer be configured are dropped.
constexpr std::size_t kMaxTrustStores = 1024;

struct TrustCache {
  std::mutex parsing;  ///< so that concurrent logins parse a changed file once
  std::mutex access;
  std::map<std::string, std::shared_ptr<const TrustStore>> by_file;
};

/// Never destroyed, because the thread of a login may outlive every static object.
TrustCache& trust_cache() {
  static auto& cache = *new TrustCache;
  return cache;
}

std::string environment_or(const char* variable, const char* fallback) {
  const char* const value = std::getenv(variable);
  return value != nullptr ? value : fallback;
}

std::string read_ca_file(const std::string& file) {
  const std::ifstream in(file.empty() ? environment_or("SSL_CERT_FILE", X509_get_default_cert_file()) : file);
  std::ostringstream out;
  out << in.rdbuf();
  return std::move(out).str();
}

std::string first_certificate(const std::string& pem) {
  constexpr std::string_view kEnd = "-----END CERTIFICATE-----";
  const auto begin = pem.find("-----BEGIN CERTIFICATE-----");
  const auto end = pem.find(kEnd, begin);
  return end == std::string::npos ? "" : pem.substr(begin, end + kEnd.size() - begin) + "\n";
}

/// Set during LibraryTrust::run().
thread_local const std::string* library_ca_file = nullptr;

/// OpenSSL calls this for each new SSL_CTX. The library goes on to fill the context's own store, which these
/// two override. If the file has become unusable, no server is trusted.
void share_trust(void* parent, void* /*data*/, CRYPTO_EX_DATA* /*all*/, int /*index*/, long /*number*/,
                 void* /*argument*/) {
  if (library_ca_file == nullptr) return;
  const auto store = TrustStore::load(*library_ca_file).value_or(std::make_shared<const TrustStore>());
  auto* const context = static_cast<SSL_CTX*>(parent);
  SSL_CTX_set1_verify_cert_store(context, store->native());
  SSL_CTX_set1_chain_cert_store(context, store->native());
}

}  // namespace

TrustStore::TrustStore() : store_(X509_STORE_new()) {
  if (store_ == nullptr) throw std::bad_alloc();
}

TrustStore::~TrustStore() {
  X509_STORE_free(store_);
  if (excerpt_file_ >= 0) ::close(excerpt_file_);
}

std::shared_ptr<const TrustStore> TrustStore::last_loaded(const std::string& file) {
  auto& cache = trust_cache();
  const std::scoped_lock lock(cache.access);
  const auto found = cache.by_file.find(file);
  return found == cache.by_file.end() ? nullptr : found->second;
}

Result<std::shared_ptr<const TrustStore>> TrustStore::load(const std::string& file) {
  const auto pem = read_ca_file(file);
  const std::hash<std::string> hash;
  const auto content = hash(pem) + (file.empty() ? hash(environment_or("SSL_CERT_DIR", "")) : 0);
  auto& cache = trust_cache();
  const std::scoped_lock parsing(cache.parsing);
  if (auto known = last_loaded(file); known && known->content_hash_ == content) return known;

  auto made = std::make_shared<TrustStore>();
  made->content_hash_ = content;
  ERR_clear_error();
  const int loaded = file.empty() ? X509_STORE_set_default_paths(made->store_)
                                  : X509_STORE_load_file(made->store_, file.c_str());
  if (loaded != 1) {
    const char* const reason = ERR_reason_error_string(ERR_get_error());
    ERR_clear_error();
    return fail(ErrorKind::config, fmt::format("{}: contains no PEM certificate ({})",
                                               file.empty() ? "system certificates" : file,
                                               reason != nullptr ? reason : "unknown error"));
  }
  if (pem.size() >= kLargeBundleBytes) made->excerpt_ = first_certificate(pem);

  const std::scoped_lock lock(cache.access);
  if (cache.by_file.size() >= kMaxTrustStores) cache.by_file.clear();
  return cache.by_file[file] = std::move(made);
}

/// The daemon may have no writable directory.
const std::string& TrustStore::excerpt_path() const {
  std::call_once(excerpt_written_, [this] {
    if (excerpt_.empty()) return;
    excerpt_file_ = ::memfd_create("ca-excerpt", MFD_CLOEXEC);
    if (excerpt_file_ < 0 || ::write(excerpt_file_, excerpt_.data(), excerpt_.size()) < 0) return;
    auto path = fmt::format("/proc/self/fd/{}", excerpt_file_);
    if (read_ca_file(path) == excerpt_) excerpt_path_ = std::move(path);
  });
  return excerpt_path_;
}

LibraryTrust::LibraryTrust(std::string ca_file) : ca_file_(std::move(ca_file)) {
  auto store = TrustStore::last_loaded(ca_file_);
  if (!store || store->excerpt_path().empty()) return;
  static const int kIndex = SSL_CTX_get_ex_new_index(0, nullptr, &share_trust, nullptr, nullptr);
  if (kIndex >= 0) bundle_ = std::move(store);
}

void LibraryTrust::run(const std::function<void()>& call) const {
  library_ca_file = bundle_ ? &ca_file_ : nullptr;
  call();
  library_ca_file = nullptr;
}

}  // namespace qw::net

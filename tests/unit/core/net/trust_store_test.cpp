#include "daemon/core/net/trust_store.hpp"

#include <gtest/gtest.h>
#include <openssl/ssl.h>

#include <filesystem>
#include <fstream>

#include "tests/unit/core/net/certificates.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::net {
namespace {

class CaBundle : public ::testing::Test {
 protected:
  void add_authorities(int count) {
    for (int i = 0; i < count; ++i) {
      const test::Authority authority(scratch_.path(""), "ca-" + std::to_string(++authorities_));
      std::ofstream(file_, std::ios::app) << std::ifstream(authority.file()).rdbuf();
    }
  }
  /// The number of CAs that a library's new context would verify against; -1: those of its own file.
  static int shared_authorities(const LibraryTrust& trust) {
    int count = -1;
    trust.run([&count] {
      const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                      &SSL_CTX_free);
      X509_STORE* store = nullptr;
      SSL_CTX_get0_verify_cert_store(context.get(), &store);
      if (store != nullptr) count = sk_X509_OBJECT_num(X509_STORE_get0_objects(store));
    });
    return count;
  }

  journal::Scratch scratch_;
  std::string file_ = scratch_.path("bundle.pem");
  int authorities_ = 0;
};

TEST_F(CaBundle, IsParsedOnceUntilItChanges) {
  add_authorities(1);
  const auto first = TrustStore::load(file_).value();
  EXPECT_EQ(TrustStore::load(file_).value(), first);
  add_authorities(1);
  EXPECT_NE(TrustStore::load(file_).value(), first);
  EXPECT_EQ(LibraryTrust(file_).file(), file_) << "a small file is passed on as it is";
}

TEST_F(CaBundle, ALibraryParsesOneCertificateAndTrustsTheCurrentFile) {
  add_authorities(30);
  ASSERT_TRUE(TrustStore::load(file_));
  const LibraryTrust trust(file_);
  EXPECT_LT(std::filesystem::file_size(trust.file()), std::filesystem::file_size(file_) / 20);
  EXPECT_EQ(shared_authorities(trust), 30);
  EXPECT_EQ(shared_authorities(LibraryTrust()), -1);
  add_authorities(1);
  EXPECT_EQ(shared_authorities(trust), 31);
  std::filesystem::remove(file_);
  EXPECT_EQ(shared_authorities(trust), 0);
}

}  // namespace
}  // namespace qw::net

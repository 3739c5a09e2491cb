#include "daemon/net/certificate.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <algorithm>
#include <array>
#include <ctime>
#include "daemon/base/text.hpp"
#include "daemon/net/tls_context.hpp"

namespace qw::net {
namespace {

/// "Never" is written as the year 9999, which WallTime cannot hold.
WallTime wall_time_of(const ASN1_TIME* time) {
  constexpr std::time_t kYear2200 = 7'258'118'400;
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return WallTime(std::chrono::seconds(std::clamp<std::time_t>(::timegm(&parts), 0, kYear2200)));
}

std::string subject_in(const X509* certificate) {
  std::array<char, 256> line{};
  X509_NAME_oneline(X509_get_subject_name(certificate), line.data(), line.size());
  if (line[0] != 0) return sanitize(line.data() + 1);
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const auto* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type == GEN_DNS)
      return sanitize(std::string(name->d.dNSName->data, name->d.dNSName->data + name->d.dNSName->length));
  }
  return "(unnamed)";
}

Certificate certificate_of(const X509* one) {
  return {subject_in(one), wall_time_of(X509_get0_notBefore(one)), wall_time_of(X509_get0_notAfter(one))};
}

}  // namespace

Result<Certificate> parse_certificate(std::string_view pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  pem_password_cb* const no_password = [](char*, int, int, void*) { return 0; };
  const std::unique_ptr<X509, decltype(&X509_free)> read(
      text ? PEM_read_bio_X509(text.get(), nullptr, no_password, nullptr) : nullptr, &X509_free);
  ERR_clear_error();
  if (!read) return fail(ErrorKind::protocol, "no PEM certificate found");
  return certificate_of(read.get());
}

std::vector<Certificate> chain_of(const SSL* ssl) {
  const auto* const chain = SSL_get0_verified_chain(ssl);
  std::vector<Certificate> out(static_cast<std::size_t>(std::max(0, sk_X509_num(chain))));
  for (int i = 0; auto& one : out) one = certificate_of(sk_X509_value(chain, i++));
  return out;
}

Task<Result<void>> greet(Stream& plain, Greeting greeting, SteadyTime deadline) {
  if (greeting == Greeting::postgres) {
    auto written = co_await plain.write({"\0\0\0\x08\x04\xd2\x16\x2f", 8}, deadline);  // SSLRequest
    if (!written) co_return written;
    const auto answer = co_await read_exactly(plain, 1, deadline);
    if (!answer) co_return std::unexpected(answer.error());
    if (*answer != "S") co_return fail(ErrorKind::protocol, "TLS is not enabled on the server");
  } else if (greeting == Greeting::mysql) {
    // The server's greeting is one short packet.
    auto hello = co_await read_exactly(plain, 4, deadline);
    if (hello) hello = co_await read_exactly(plain, static_cast<unsigned char>(hello->front()), deadline);
    if (!hello) co_return std::unexpected(hello.error());
    // SSLRequest: packet 1 of 32 bytes, with CLIENT_SSL and CLIENT_PROTOCOL_41, 16 MiB, utf8.
    std::string request("\x20\0\0\x01\x01\x8a\0\0\0\0\0\x01\x21", 13);
    request.resize(36);
    co_return co_await plain.write(request, deadline);
  }
  co_return Result<void>();
}

}  // namespace qw::net

#include "probes/common/login/wire/aws_keys.hpp"

#include <expat.h>
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxAwsBytes = std::size_t{64} << 10U;
constexpr std::size_t kLongestRoleName = 64;

using AwsValues = std::map<std::string, std::string, std::less<>>;

/// The text of each XML element, by its name. Empty if the document is malformed.
AwsValues read_xml_texts(std::string_view xml) {
  struct Reading {
    std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser{XML_ParserCreate(nullptr),
                                                                        &XML_ParserFree};
    AwsValues values;
    std::string text;
  } reading;
  auto* const parser = reading.parser.get();
  if (parser == nullptr || xml.size() > kMaxAwsBytes) return {};
  XML_SetUserData(parser, &reading);
  XML_SetElementHandler(
      parser,
      [](void* self, const XML_Char*, const XML_Char**) { static_cast<Reading*>(self)->text.clear(); },
      [](void* self, const XML_Char* name) {
        auto& into = *static_cast<Reading*>(self);
        into.values.emplace(name, trim(into.text));
        into.text.clear();
      });
  XML_SetCharacterDataHandler(parser, [](void* self, const XML_Char* text, int size) {
    static_cast<Reading*>(self)->text.append(text, static_cast<std::size_t>(size));
  });
  // A DOCTYPE can declare entities that expand without limit.
  XML_SetStartDoctypeDeclHandler(parser,
                                 [](void* self, const XML_Char*, const XML_Char*, const XML_Char*, int) {
                                   XML_StopParser(static_cast<Reading*>(self)->parser.get(), XML_FALSE);
                                 });
  if (XML_Parse(parser, xml.data(), static_cast<int>(xml.size()), 1) != XML_STATUS_OK) return {};
  return std::move(reading.values);
}

Result<AwsKeys> temporary_keys(std::string_view id, std::string_view secret, std::string_view token,
                               std::string_view expiration) {
  if (id.empty() || secret.empty() || token.empty())
    return malformed("the reply lacks the access key ID, the secret access key or the session token");
  const auto time = parse_timestamp(expiration);
  if (!time) return malformed("Expiration: expected an RFC 3339 time");
  return AwsKeys{.access_key_id = Secret(std::string(id)),
                 .secret_access_key = Secret(std::string(secret)),
                 .session_token = Secret(std::string(token)),
                 .expiration = time};
}

std::optional<AwsValues> read_ini_section(std::string_view file, std::string_view section) {
  std::optional<AwsValues> values;
  bool inside = false;
  for (const auto untrimmed : split(file, '\n')) {
    const auto line = trim(untrimmed);
    if (line.starts_with('[')) {
      inside = trim(line.substr(1, line.find(']') - 1)) == section;
      if (inside && !values) values.emplace();
    } else if (const auto equals = line.find('='); inside && equals != std::string_view::npos) {
      (*values)[lower_case(trim(line.substr(0, equals)))] = trim(line.substr(equals + 1));
    }
  }
  return values;
}

}  // namespace

Result<std::optional<AwsKeys>> parse_aws_profile(std::string_view file, std::string_view profile) {
  if (file.size() > kMaxAwsBytes) return fail(ErrorKind::too_large, "the file is larger than 64 KiB");
  auto values = read_ini_section(file, profile);
  if (!values) return std::optional<AwsKeys>();
  // Ignoring these would log in under another identity than the AWS CLI does.
  for (const std::string_view key : {"role_arn", "credential_process", "sso_session", "sso_start_url"}) {
    if (values->contains(key))
      return malformed(fmt::format("{} is not supported: use a profile with access keys", key));
  }
  AwsKeys keys{.access_key_id = Secret(std::move((*values)["aws_access_key_id"])),
               .secret_access_key = Secret(std::move((*values)["aws_secret_access_key"])),
               .session_token = Secret(std::move((*values)["aws_session_token"]))};
  if (keys.access_key_id.empty() || keys.secret_access_key.empty())
    return malformed("aws_access_key_id or aws_secret_access_key is missing");
  return std::optional(std::move(keys));
}

Result<AwsKeys> parse_aws_metadata_keys(std::string_view body) {
  auto reply = JsonReader::of(body);
  auto keys = temporary_keys(reply.text("AccessKeyId"), reply.text("SecretAccessKey"), reply.text("Token"),
                             reply.text("Expiration"));
  if (!reply.good()) return reply.error();
  return keys;
}

Result<std::string> parse_aws_role_name(std::string_view body) {
  const auto role = trim(body.substr(0, body.find('\n')));
  const auto allowed = [](char c) { return is_alphanumeric(c) || std::string_view("_+=,.@-").contains(c); };
  if (role.empty() || role.size() > kLongestRoleName || !std::ranges::all_of(role, allowed))
    return malformed("expected the name of an IAM role");
  return std::string(role);
}

Result<AwsKeys> parse_sts_keys(std::string_view body) {
  auto values = read_xml_texts(body);
  if (values.empty()) return malformed("the reply is not XML");
  return temporary_keys(values["AccessKeyId"], values["SecretAccessKey"], values["SessionToken"],
                        values["Expiration"]);
}

std::string parse_aws_error(std::string_view body) {
  auto values = read_xml_texts(body);
  if (values.empty()) {
    // The ECS agent writes these keys in lower case.
    auto reply = JsonReader::of(body);
    values["Code"] = reply.text(reply.has("code") ? "code" : "Code");
    values["Message"] = reply.text(reply.has("message") ? "message" : "Message");
  }
  const auto &code = values["Code"], &message = values["Message"];
  return code + (code.empty() || message.empty() ? "" : ": ") + message;
}

}  // namespace qw::wire

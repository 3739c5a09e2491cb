#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "config/addresses.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"

/// One list of fields per options struct serves to read it, to check it and to print its reference: the
/// member initialisers are the defaults, and nothing else names them.
namespace qw::config {

/// A secret by reference. In the file it is a `..._file` key (relative to the file), or `env:NAME`, or
/// `credential:NAME` for a file in $CREDENTIALS_DIRECTORY; the content is read at load, without its last line
/// break.
struct SecretFile {
  std::string source;  ///< as written; safe to print
  Secret value;
  bool operator==(const SecretFile&) const = default;
};

/// A file path; relative paths are made relative to the configuration file when they are read.
struct Path {
  std::string value;
  bool operator==(const Path&) const = default;
};

/// One of a fixed list of words.
struct Choice {
  std::string* value;
  std::vector<std::string_view> allowed;
};

using FieldRef =
    std::variant<bool*, std::uint64_t*, double*, std::string*, Nanoseconds*, std::vector<std::string>*,
                 std::optional<std::string>*, std::optional<std::uint64_t>*, std::optional<Nanoseconds>*,
                 SecretFile*, Path*, std::vector<Path>*, std::map<std::string, std::string>*, Choice>;

/// A visitor over the fields of one mapping. The reader (reader.cpp) fills them and collects problems; the
/// describer (reference.cpp) prints them with their defaults. After a problem the values are unspecified but
/// usable.
class Fields {
 public:
  virtual ~Fields() = default;

  /// The key must be there. `doc` is a sentence for the reference.
  virtual void required(std::string_view key, FieldRef value, std::string_view doc) = 0;
  virtual void optional(std::string_view key, FieldRef value, std::string_view doc) = 0;
  /// A nested mapping; `fields` is called once with its fields (by the describer too). When the key is absent
  /// `fields` is called with nothing to read, so that defaults hold. Returns whether the key was there.
  virtual bool object(std::string_view key, std::string_view doc,
                      const std::function<void(Fields&)>& fields) = 0;
  /// As object(), where `true` stands for an empty mapping and `false` for an absent key.
  virtual bool optional_object(std::string_view key, std::string_view doc,
                               const std::function<void(Fields&)>& fields) {
    return object(key, doc, fields);
  }
  /// A list of mappings; `fields` is called once an element (by the describer once).
  virtual void list(std::string_view key, std::string_view doc,
                    const std::function<void(Fields&)>& fields) = 0;
  /// The same, where a text stands for an element that has only `short_key`, and one element for the list.
  virtual void short_list(std::string_view key, std::string_view /*short_key*/, std::string_view doc,
                          const std::function<void(Fields&)>& fields) {
    list(key, doc, fields);
  }
  /// A key that the user chose, and its position in the file.
  struct Name {
    std::string text;
    std::size_t line = 0, column = 0;
  };
  /// A mapping from user-chosen names to mappings; `fields` is called once per name. The describer calls it
  /// once, with an empty name.
  virtual void named(std::string_view key, std::string_view doc, std::string_view entry_doc,
                     const std::function<void(const Name&, Fields&)>& fields) {
    object(key, doc, [&](Fields& entries) {
      entries.object("NAME", entry_doc, [&](Fields& entry) { fields(Name(), entry); });
    });
  }
  /// Whether the key is written in the file, for a default that depends on another key.
  virtual bool is_set(std::string_view /*key*/) const { return false; }
  /// False if the file is inspected away from the daemon's host, as in CI. The daemon's secrets and
  /// environment variables may then be absent.
  virtual bool has_environment() const { return true; }
  /// "file:line:column" of the key, else of this mapping: for a problem that shows only when a value is used.
  virtual std::string where(std::string_view /*key*/) const { return {}; }
  /// A list of addresses, for which a mapping may stand that says where they are found (addresses.hpp); then
  /// `texts` is what was found so far, of which there may be nothing yet, and true is returned.
  virtual bool addresses(std::string_view key, std::vector<std::string>* texts, const AddressRule& rule,
                         std::string_view doc) {
    rule.required ? required(key, texts, doc) : optional(key, texts, doc);
    return false;
  }
  /// Reads `text` as if it stood under a key that was left out: for a default that only the surroundings
  /// give, such as the token of a Pod. A file is then checked and followed like any other.
  virtual void assume(std::string_view /*key*/, FieldRef /*value*/, std::string_view /*text*/) {}
  /// Reports `message` at the key's value when `holds` is false and no problem was found there yet.
  virtual void check(std::string_view key, bool holds, std::string_view message) = 0;
  /// Notes a TCP port at which members of the target are asked, for those who want to know which system a
  /// port belongs to.
  virtual void note_port(std::uint16_t port) { static_cast<void>(port); }
};

}  // namespace qw::config

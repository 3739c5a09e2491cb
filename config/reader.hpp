#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/addresses.hpp"
#include "config/document.hpp"
#include "config/fields.hpp"
#include "config/files.hpp"
#include "config/mapping_keys.hpp"
#include "config/problems.hpp"

namespace qw::config {

/// What the readers of one file share.
struct Reading {
  explicit Reading(std::string name, Secrets mode = Secrets::read)
      : file(std::move(name)), problems(file), secrets(mode) {}

  std::string file;
  Problems problems;
  Secrets secrets;
  /// Of everything outside the file that was read since it was last reset: secrets, certificates. Never to be
  /// printed, as a short secret could be guessed from it.
  std::uint64_t outside = 0;
  std::vector<FileRead> files;          ///< all of them
  std::set<std::uint16_t> ports;        ///< noted since it was last emptied
  std::vector<AddressSources> sources;  ///< of the lists that are found, since it was last emptied
  const Found* found = nullptr;         ///< what was found for them; null: nobody has looked yet
  /// While a template is checked: the values that depend on the group. Their files are not read.
  std::set<const Node*> per_group;
  bool skipped_file = false;  ///< one of those values names a file
  /// Messages may quote the path of a missing secret. Otherwise it may be the secret itself.
  bool paths_are_public = false;
};

/// Mixes one more hash into `hash`; the order matters.
void mix(std::uint64_t& hash, std::uint64_t more);
/// Equal for values that mean the same, whatever their comments and line breaks.
std::uint64_t hash_node(const Node& node);

/// Fields over one YAML mapping, or over nothing: then everything keeps its default.
class Reader final : public Fields {
 public:
  /// `node` is what should be a mapping; a problem is added when it is not.
  Reader(Reading& reading, const Node* node, std::string path);

  void required(std::string_view key, FieldRef value, std::string_view doc) override;
  void optional(std::string_view key, FieldRef value, std::string_view doc) override;
  void short_list(std::string_view key, std::string_view short_key, std::string_view doc,
                  const std::function<void(Fields&)>& fields) override;
  std::string where(std::string_view key) const override;
  bool object(std::string_view key, std::string_view doc,
              const std::function<void(Fields&)>& fields) override;
  bool optional_object(std::string_view key, std::string_view doc,
                       const std::function<void(Fields&)>& fields) override;
  void list(std::string_view key, std::string_view doc, const std::function<void(Fields&)>& fields) override;
  void named(std::string_view key, std::string_view doc, std::string_view entry_doc,
             const std::function<void(const Name&, Fields&)>& fields) override;
  bool is_set(std::string_view key) const override { return has(key); }
  bool has_environment() const override { return reading_.secrets == Secrets::read; }
  bool addresses(std::string_view key, std::vector<std::string>* texts, const AddressRule& rule,
                 std::string_view doc) override;
  void assume(std::string_view key, FieldRef value, std::string_view text) override;
  void check(std::string_view key, bool holds, std::string_view message) override;
  void note_port(std::uint16_t port) override { reading_.ports.insert(port); }

  /// The value of `key` for readers that do more than fields; the key is known from then on. Null: it is not
  /// there.
  const Node* value(std::string_view key);
  bool has(std::string_view key) const { return keys_.find(key) != nullptr; }
  void missing(std::string_view key);
  /// Refuses the keys that nobody declared.
  void finish();

  const Node* node() const { return keys_.node(); }
  Place place() const { return node() != nullptr ? node()->place : Place{}; }
  const std::string& path() const { return path_; }

 private:
  bool read(std::string_view key, const FieldRef& value);
  AddressSources read_sources(std::string_view key, const AddressRule& rule);

  Reading& reading_;
  MappingKeys keys_;
  std::string path_;
  std::set<std::string, std::less<>> troubled_;  // keys with a problem: one is enough
};

}  // namespace qw::config

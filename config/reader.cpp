#include "config/reader.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "config/files.hpp"
#include "config/pod_source.hpp"
#include "config/values.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/mesh_hosts.hpp"

namespace qw::config {

Reader::Reader(Reading& reading, const Node* node, std::string path)
    : reading_(reading), keys_(reading.problems, node, path), path_(std::move(path)) {}

void Reader::required(std::string_view key, FieldRef value, std::string_view) {
  if (!read(key, value)) missing(key);
}

void Reader::optional(std::string_view key, FieldRef value, std::string_view) {
  read(key, value);
}

bool Reader::object(std::string_view key, std::string_view, const std::function<void(Fields&)>& fields) {
  const auto before = reading_.problems.count();
  const Node* inner = value(key);
  Reader reader(reading_, inner, join_path(path_, key));
  fields(reader);
  reader.finish();
  if (reading_.problems.count() != before) troubled_.emplace(key);
  return inner != nullptr;
}

bool Reader::optional_object(std::string_view key, std::string_view doc,
                             const std::function<void(Fields&)>& fields) {
  const Node* given = value(key);
  if (given == nullptr || given->kind == Node::Kind::mapping) return object(key, doc, fields);
  bool enabled = false;
  const bool is_scalar = given->kind == Node::Kind::scalar;
  check(key, is_scalar, "expected true, false or a mapping");
  if (is_scalar) read(key, &enabled);
  Reader defaults(reading_, nullptr, join_path(path_, key));
  fields(defaults);
  return enabled;
}

void Reader::list(std::string_view key, std::string_view, const std::function<void(Fields&)>& fields) {
  const auto before = reading_.problems.count();
  const Node* list = value(key);
  if (list == nullptr) return;
  const std::string path = join_path(path_, key);
  if (list->kind != Node::Kind::list) reading_.problems.add(list->place, path, expected("a list", *list));
  for (std::size_t i = 0; i < list->items.size(); ++i) {
    Reader element(reading_, list->items[i], join_path(path, i));
    fields(element);
    element.finish();
  }
  if (reading_.problems.count() != before) troubled_.emplace(key);
}

void Reader::short_list(std::string_view key, std::string_view short_key, std::string_view /*doc*/,
                        const std::function<void(Fields&)>& fields) {
  const Node* given = value(key);
  if (given == nullptr) return;
  const auto items = given->kind == Node::Kind::list ? given->items : std::vector{given};
  for (std::size_t i = 0; const Node* item : items) {
    Node whole;
    whole.kind = Node::Kind::mapping;
    whole.place = item->place;
    whole.entries = {{std::string(short_key), item->place, item}};
    Reader element(reading_, item->kind == Node::Kind::scalar ? &whole : item,
                   join_path(join_path(path_, key), i++));
    fields(element);
    element.finish();
  }
}

void Reader::named(std::string_view key, std::string_view /*doc*/, std::string_view /*entry_doc*/,
                   const std::function<void(const Name&, Fields&)>& fields) {
  const Reader names(reading_, value(key), join_path(path_, key));
  if (names.node() == nullptr) return;
  for (const Entry& entry : names.node()->entries) {
    Reader element(reading_, entry.value, join_path(names.path(), entry.key));
    fields({.text = entry.key, .line = entry.place.line, .column = entry.place.column}, element);
    element.finish();
  }
}

std::string Reader::where(std::string_view key) const {
  const Entry* entry = keys_.find(key);
  const auto at = entry != nullptr ? entry->place : place();
  return fmt::format("{}:{}:{}", sanitize(reading_.file, reading_.file.size()), at.line, at.column);
}

static AddressSources implied_sources(std::string_view key, const AddressRule& rule) {
  AddressSources sources;
  sources.key = key;
  sources.rule = rule;
  sources.dns = {rule.default_dns};
  return sources;
}

bool Reader::addresses(std::string_view key, std::vector<std::string>* texts, const AddressRule& rule,
                       std::string_view doc) {
  const Entry* entry = keys_.find(key);
  if (entry != nullptr && entry->value->text == kFromTargets && reading_.found != nullptr) {
    const bool is_found = Fields::addresses(key, texts, rule, doc);
    if (const auto hosts = reading_.found->find(entry->value->text); hosts != reading_.found->end())
      texts->insert(texts->end(), hosts->second.begin(), hosts->second.end());
    return is_found;
  }
  const bool implied = entry == nullptr && !rule.default_dns.empty();
  if (!implied && (entry == nullptr || entry->value->kind != Node::Kind::mapping))
    return Fields::addresses(key, texts, rule, doc);
  const auto before = reading_.problems.count();
  auto sources = implied ? implied_sources(key, rule) : read_sources(key, rule);
  if (reading_.problems.count() != before) troubled_.emplace(key);
  *texts = sources.addresses;
  if (reading_.found != nullptr) {
    const auto found = reading_.found->find(sources.key);
    *texts = found != reading_.found->end() ? found->second : std::vector<std::string>();
  }
  reading_.sources.push_back(std::move(sources));
  return true;
}

AddressSources Reader::read_sources(std::string_view key, const AddressRule& rule) {
  AddressSources sources;
  sources.key = key;
  sources.rule = rule;
  // The token for the API server is not the target's: its rotation must not reconnect the probe.
  const auto outside = reading_.outside;
  object(key, "", [&](Fields& inner) { source_fields(inner, sources); });
  reading_.outside = outside;
  check(key, !sources.files.empty() || !sources.dns.empty() || sources.kubernetes,
        "needs 'files', 'dns' or 'kubernetes'; for static members, use a list of addresses");
  if (sources.kubernetes) {
    auto pods = *sources.kubernetes;
    pods.file = reading_.file;
    sources.kubernetes = std::make_shared<const PodSource>(std::move(pods));
  }
  for (auto& file : sources.files) file = resolve_path(file, reading_.file);
  return sources;
}

void Reader::assume(std::string_view key, FieldRef value, std::string_view text) {
  Node assumed;
  assumed.kind = Node::Kind::scalar;
  assumed.place = place();
  assumed.text = text;
  read_value(reading_, assumed, join_path(path_, key), value);
}

void Reader::check(std::string_view key, bool holds, std::string_view message) {
  if (holds || node() == nullptr || troubled_.contains(key)) return;
  const Entry* entry = keys_.find(key);
  reading_.problems.add(entry != nullptr ? entry->value->place : place(), join_path(path_, key), message);
  troubled_.emplace(key);
}

const Node* Reader::value(std::string_view key) {
  const Entry* entry = keys_.declare(key);
  return entry != nullptr ? entry->value : nullptr;
}

void Reader::missing(std::string_view key) {
  if (node() == nullptr) return;
  troubled_.emplace(key);
  // A typing error is one mistake, not a missing key and an unknown one.
  std::vector<std::string_view> others;
  for (const Entry* entry : keys_.unknown()) {
    if (!entry->key.contains(':')) others.push_back(entry->key);
  }
  const auto typed = nearest(key, others);
  if (!typed) return reading_.problems.add(place(), path_, fmt::format("missing key '{}'", key));
  reading_.problems.add(keys_.declare(*typed)->place, path_,
                        fmt::format("unknown key {}; did you mean '{}'?", quote(*typed), key));
}

void Reader::finish() {
  keys_.finish(reading_.problems, path_);
}

bool Reader::read(std::string_view key, const FieldRef& field) {
  const Node* node = value(key);
  if (node == nullptr) return false;
  const auto before = reading_.problems.count();
  read_value(reading_, *node, join_path(path_, key), field);
  if (reading_.problems.count() != before) troubled_.emplace(key);
  return true;
}

void mix(std::uint64_t& hash, std::uint64_t more) {
  hash = stable_hash(fmt::format("{:016x}{:016x}", hash, more));
}

std::uint64_t hash_node(const Node& node) {
  std::uint64_t hash = stable_hash(node.text);
  mix(hash, static_cast<std::uint64_t>(node.kind) * 2 + (node.quoted ? 1 : 0));
  for (const Node* item : node.items) mix(hash, hash_node(*item));
  for (const Entry& entry : node.entries) {
    mix(hash, stable_hash(entry.key));
    mix(hash, hash_node(*entry.value));
  }
  return hash;
}

}  // namespace qw::config

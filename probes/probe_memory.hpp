#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace qw::probes {

/// Keeps a probe's state when the probe is replaced because the target's members or secrets have changed.
///
/// The new probe is created while the old one still exists, and keep() gives both the same object. An object
/// lives as long as a probe holds it, so the state of a member that has left goes with the old probe.
/// Two rules follow:
///
/// * A constructor must not change kept state: the old probe may be in a round, and the reload may still
/// fail.
/// * Kept state must not point into a probe, for example to its options or its clients.
///
/// Copies share their contents. Use it on the event loop only.
class ProbeMemory {
 public:
  /// Keeps nothing: keep() always creates an object.
  ProbeMemory() = default;
  static ProbeMemory for_new_target() { return ProbeMemory(std::make_shared<Objects>()); }

  /// The T with this key if a probe of the target holds one, or else a new T made from `arguments`. The key
  /// is usually empty or a member's name. Give each use a type of its own.
  template <class T, class... Arguments>
  std::shared_ptr<T> keep(std::string_view key = {}, Arguments&&... arguments) const {
    if (!objects_) return std::make_shared<T>(std::forward<Arguments>(arguments)...);
    auto& slot = (*objects_)[{&type_tag<T>, std::string(key)}];
    if (auto kept = slot.lock()) return std::static_pointer_cast<T>(std::move(kept));
    auto created = std::make_shared<T>(std::forward<Arguments>(arguments)...);
    slot = created;
    return created;
  }

  template <class T>
  using ByMember = std::map<std::string, std::shared_ptr<T>, std::less<>>;
  /// keep() for each of these member names.
  template <class T, class Names>
  ByMember<T> keep_each(const Names& members) const {
    ByMember<T> out;
    for (const auto& member : members) out.emplace(member, keep<T>(member));
    return out;
  }

  /// Frees the entries of objects that no probe holds.
  void prune() const {
    if (objects_) std::erase_if(*objects_, [](const auto& entry) { return entry.second.expired(); });
  }

 private:
  using Objects = std::map<std::pair<const void*, std::string>, std::weak_ptr<void>>;
  /// Unlike typeid, its address differs for types of the same name in unnamed namespaces.
  template <class T>
  static inline char type_tag = 0;

  explicit ProbeMemory(std::shared_ptr<Objects> objects) : objects_(std::move(objects)) {}

  std::shared_ptr<Objects> objects_;
};

}  // namespace qw::probes

// Uses the templates that most files use, so that the precompiled header contains their instantiations.
// Nothing calls these functions.
#pragma once
#include "cmake/system_headers.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::precompiled {

template <class T>
void use_value(T& value) {
  T empty{};
  T copy(std::as_const(value));
  T moved(std::move(copy));
  value = std::as_const(empty);
  value = std::move(moved);
}

template <class Container>
void use_container(Container& items) {
  use_value(items);
  for (auto& item : items) (void)item;
  for (const auto& item : std::as_const(items)) items = Container{item};
  if (items.empty() || items.size() == 1) items.clear();
  items.erase(items.begin());
}

template <class T>
void use_vector(T item) {
  std::vector<T> items;
  use_container(items);
  items.reserve(1);
  items.push_back(item);
  items.push_back(std::move(item));
  items.insert(items.end(), items.begin(), items.end());
  items.erase(items.begin(), items.end());
  items[0] = items.front() = items.back();
  for (const auto& element : std::span<const T>(items)) (void)element;
}

template <class T>
void use_sorted(T item) {
  use_vector(item);
  std::vector<T> items(1);
  items.resize(2);
  std::ranges::sort(items);
  (void)std::ranges::find(items, item);
  (void)std::ranges::find(std::as_const(items), item);
  (void)(items == std::vector<T>(1, item));
}

template <class Set>
void use_set(Set items) {
  use_container(items);
  typename Set::key_type key{};
  if (items.contains(key)) items.erase(key);
  items.insert(key);
  items.insert(std::move(key));
}

template <class Map>
void use_map(Map items) {
  use_container(items);
  const typename Map::key_type key{};
  if (items.contains(key) || items.find(key) == items.end()) items.erase(key);
  items[key] = std::as_const(items).find(key)->second;
  items[typename Map::key_type{}] = items.at(key);
}

template <class Wrapper, class T>
void use_wrapper(T value) {
  Wrapper wrapper(std::as_const(value));
  use_value(wrapper);
  wrapper = value;
  wrapper = Wrapper(value);
  wrapper = Wrapper(T{});
  wrapper = T{};
  if (wrapper && wrapper.has_value()) *wrapper = *std::as_const(wrapper);
  value = wrapper.value_or(T{});
}

template <class... T>
void use_optionals() {
  (use_wrapper<std::optional<T>>(T{}), ...);
}

template <class... T>
void use_results(std::unexpected<Error> error) {
  (use_wrapper<Result<T>>(T{}), ...);
  ((void)Result<T>(std::move(error)).error(), ...);
}

inline void use_strings(std::string text, std::string_view view) {
  use_container(text);
  text = std::string(view) + "a" + text + 'a' + std::string(1, 'a') + (text + "a") + ("a" + text);
  text = "a" + text.substr(1) + (text + text) + std::to_string(1) + std::string(view.begin(), view.end());
  text = view;
  text += view;
  text.append(view).insert(0, "a").replace(0, 1, text).erase(0, 1).resize(1);
  (void)(text == view || text == "a" || view < text || text.starts_with("a") || text.ends_with("a"));
  (void)(view.find('a') + view.find("a") + view.rfind('a') + text.find('a') + text.find("a"));
  (void)(view.find_first_of("a") + view.find_first_not_of("a") + view.find_last_not_of("a"));

  text = fmt::format("{}{}{}{}{}{}{}{}{}", text, view, "a", 'a', 1, 1U, 1L, 1UL, 1.0);
  text = fmt::format("{}", text) + fmt::format("{}", view) + fmt::format("{}", std::as_const(text));
  fmt::format_to(std::back_inserter(text), "{}", view);
  std::vector<std::string> words;
  words.emplace_back(view);
  text = fmt::format("{}{}", fmt::join(words, ""), fmt::join(std::as_const(words), ""));
}

inline void use_system_templates() {
  use_sorted(std::string());
  use_sorted(std::string_view());
  use_sorted(std::size_t());
  use_sorted(double());
  use_vector(Labels::Pair());
  use_vector(Sample());
  use_vector(RoundPtr());
  use_set(std::set<std::string>());
  use_set(std::set<std::string, std::less<>>());
  use_set(std::set<std::string_view>());
  use_map(std::map<std::string, std::string>());
  use_map(std::map<std::string, std::size_t>());
  use_optionals<bool, double, unsigned, std::int64_t, std::uint64_t, std::string, std::string_view,
                Nanoseconds, SteadyTime, WallTime>();
  use_results<bool, std::size_t, std::string>(fail({}, {}));

  Result<void> result = fail({}, {});
  use_value(result);
  std::optional<Error> error = result.error();
  use_value(error);
  Round round;
  use_value(round);
  std::function<void()> callback;
  use_value(callback);
}

}  // namespace qw::precompiled

#include "probes/systems/consul/wire/consul_coordinate.hpp"

#include <cmath>

#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

/// Serf uses 8.
constexpr std::size_t kMaxCoordinateDimensions = 32;
constexpr double kMaxCoordinateSeconds = 60;
/// The error of a new coordinate, which is at the origin.
constexpr double kInitialCoordinateError = 1.5;

std::optional<double> coordinate_number(const json::value* value) {
  if (value == nullptr || !value->is_number()) return std::nullopt;
  const auto number = value->to_number<double>();
  return std::abs(number) <= kMaxCoordinateSeconds ? std::optional(number) : std::nullopt;
}

}  // namespace

std::optional<ConsulCoordinate> read_consul_coordinate(const JsonReader& self) {
  if (!self.has("Coord")) return std::nullopt;
  auto reader = self;
  const auto* const object = reader.object("Coord");
  if (object == nullptr) return std::nullopt;

  const auto error = coordinate_number(object->if_contains("Error"));
  const auto height = coordinate_number(object->if_contains("Height"));
  const auto adjustment = coordinate_number(object->if_contains("Adjustment"));
  const auto* const vector = object->if_contains("Vec");
  if (!error || *error >= kInitialCoordinateError || !height || *height < 0 || !adjustment ||
      vector == nullptr || !vector->is_array() || vector->get_array().size() > kMaxCoordinateDimensions)
    return std::nullopt;

  ConsulCoordinate out{.vector = {}, .height = *height, .adjustment = *adjustment};
  for (const auto& element : vector->get_array()) {
    const auto number = coordinate_number(&element);
    if (!number) return std::nullopt;
    out.vector.push_back(*number);
  }
  return out;
}

std::optional<Nanoseconds> estimate_round_trip(const ConsulCoordinate& a, const ConsulCoordinate& b) {
  if (a.vector.empty() || a.vector.size() != b.vector.size()) return std::nullopt;
  double squares = 0;
  for (std::size_t i = 0; i < a.vector.size(); ++i) squares += std::pow(a.vector[i] - b.vector[i], 2);
  const auto distance = std::sqrt(squares) + a.height + b.height;
  const auto adjusted = distance + a.adjustment + b.adjustment;
  return std::chrono::round<std::chrono::microseconds>(
      std::chrono::duration<double>(adjusted > 0 ? adjusted : distance));
}

}  // namespace qw::wire

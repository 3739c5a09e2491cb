#pragma once
#include <vector>

#include "tests/simulator/checks/audit.hpp"
#include "tests/simulator/model/silence.hpp"

namespace qw::sim {

/// Property 2: whether the pager rings for one harm, although a person has acknowledged or silenced the pages
/// about lesser harm.
class WorseHarm {
 public:
  /// Whether the duty is about a harm that can be worse than one that has paged.
  static bool applies_to(const Duty& duty);
  WorseHarm(const Audit& audit, const Duty& duty);

  /// How much later than a first page the promised page may come.
  int extra_wait(int at) const;
  /// Whether the harm has a group in Alertmanager that no page about a lesser harm has opened.
  bool has_own_incident(int at) const;
  /// Whether it also has an alert that the `Silence` links of those pages do not mute.
  bool passes_silences(int at) const;

 private:
  struct Link {
    Silence silence;
    int sent = 0;
    int ended = 0;  ///< when the last alert of its notification ended
  };

  void add_link(const Notice& newest);
  bool is_known_to(const Notice& page, int until) const;
  bool has_failed_with(const Notice& page) const;
  bool seems_harmed(Index daemon, int at) const;
  bool opens_incident(const Notice& notice) const;
  bool is_muted(const Notice& notice) const;
  bool is_any_firing(const std::vector<const Notice*>& notices, int at) const;

  const Audit* audit_;
  const Duty* duty_;
  std::vector<Link> links_;  ///< of the notifications about other harm
  std::vector<const Notice*> ringing_, unmuted_;
};

}  // namespace qw::sim

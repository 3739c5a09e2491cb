#include "daemon/app/configuration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "config/target_files.hpp"
#include "config/target_reader.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/app/reflecting.hpp"
#include "daemon/app/secret_files.hpp"
#include "daemon/app/server_plan.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/server/alert_handlers.hpp"

namespace qw {
namespace {

/// A renewed secret is in use after two polls.
constexpr Nanoseconds kSecretPollInterval = std::chrono::seconds(2);
/// A configuration may have thousands of targets and files.
constexpr Nanoseconds kConfigurationTimeout = std::chrono::minutes(1);

/// One poll of the secret files. The worker gets a copy, so a poll that times out loses no renewal.
struct SecretPoll {
  SecretFiles files, web_files;
  std::optional<config::Loaded> loaded = std::nullopt;  ///< with the renewed secrets
  std::vector<config::FileRead> web = {};               ///< empty: none is renewed
};

/// Reverts earlier steps if a later one fails.
class Undo {
 public:
  Undo() = default;
  ~Undo() {
    for (; !steps_.empty(); steps_.pop_back()) steps_.back()();
  }
  Undo(const Undo&) = delete;
  Undo& operator=(const Undo&) = delete;
  void by(std::function<void()> step) { steps_.push_back(std::move(step)); }
  void never() { steps_.clear(); }

 private:
  std::vector<std::function<void()>> steps_;
};

template <class Line, class Print>
std::string join(const std::vector<Line>& lines, Print print) {
  std::string out;
  for (const auto& line : lines) out += (out.empty() ? "" : "; ") + print(line);
  return out;
}

/// The external URL of the pages, without a trailing slash. `own` is the default.
std::string page_url(const config::Config& config, std::string own) {
  auto url = config.rules.external_url.empty() ? std::move(own) : config.rules.external_url;
  while (url.ends_with('/')) url.pop_back();
  return url;
}

/// `next` was read from the same text as `before`, so each of its problems is that of a file. The part that
/// names the file stays as it was, and does not keep the others from their new secrets.
void keep_unreadable(config::Loaded& next, const config::Config& before) {
  const auto is_unreadable = [&next](const std::string& file, const std::string& path) {
    return std::ranges::any_of(next.problems, [&](const auto& problem) {
      return problem.file == file && problem.path.starts_with(path);
    });
  };
  const auto keep = [&](const std::string& path, auto& part, const auto& old) {
    if (is_unreadable(before.file, path)) part = old;
  };
  // Discovered targets follow the written ones, so the indices agree.
  const auto keep_targets = [&](auto& targets, const auto& old) {
    for (std::size_t i = 0; i < targets.size(); ++i) {
      if (is_unreadable(targets[i].definition->file, targets[i].definition->path)) targets[i] = old.at(i);
    }
  };

  auto& config = next.config;
  keep_targets(config.targets, before.targets);
  keep_targets(config.templates, before.templates);
  auto& alertmanagers = config.alerting.alertmanagers;
  for (std::size_t i = 0; i < alertmanagers.size(); ++i)
    keep(fmt::format("alertmanagers[{}]", i), alertmanagers[i], before.alerting.alertmanagers.at(i));
  keep("alerting", config.alerting.prometheus, before.alerting.prometheus);
  keep("placement", config.placement, before.placement);
}

}  // namespace

Configuration::Configuration(Parts parts, Files files) : parts_(parts), files_(std::move(files)) {}

Task<Result<void>> Configuration::reload() {
  auto read = async::run(&parts_.disk, [files = files_] { return read_inputs(files.config, files.web); },
                         {.lane = "configuration", .timeout = kConfigurationTimeout});
  auto inputs = co_await std::move(read);
  if (!inputs) co_return std::unexpected(inputs.error().within("cannot read the configuration"));
  if (inputs->problems.empty() && !inputs->unreadable_rules.empty())
    co_return fail(ErrorKind::config, unreadable_text(inputs->unreadable_rules));
  co_return co_await take(std::move(*inputs));
}

Task<Result<void>> Configuration::take(Inputs inputs) {
  if (!inputs.problems.empty())
    co_return fail(ErrorKind::config,
                   join(inputs.problems, [](const auto& problem) { return problem.print(); }));
  auto found = co_await parts_.targets.find_members(inputs.config);
  co_return put_in_place(std::move(inputs), std::move(found));
}

/// The steps that can fail come first.
Result<void> Configuration::put_in_place(Inputs next, std::shared_ptr<members::Targets> found) {
  const bool first = listening_.empty();
  if (!first && next.web.tls != web_.tls)
    return fail(ErrorKind::config, "TLS cannot be turned on or off without a restart");
  auto notify = notify_options(next.config);
  if (!notify) return std::unexpected(notify.error());

  Undo undo;
  if (next.web.tls && (first || next.web.fingerprint != web_.fingerprint)) {
    const auto set = parts_.http.set_tls(server_tls(next.web));
    if (!set) return fail(ErrorKind::config, set.error().message());
    // If the old certificate no longer exists, the new one stays. It has been validated.
    if (!first) undo.by([this] { static_cast<void>(parts_.http.set_tls(server_tls(web_))); });
  }
  if (first) {
    if (const auto bound = listen(next.web.tls); !bound) return bound;
  }
  if (first || next.config.reflector != config_.reflector) {
    if (!first) undo.by([this] { static_cast<void>(reflect(config_.reflector)); });
    const auto reflecting = reflect(next.config.reflector);
    // Without a configuration file the reflector is only a default, and another daemon may have its port.
    if (!reflecting && !next.config.file.empty()) return reflecting;
    if (!reflecting) log::error("cannot start the reflector", {{"reason", reflecting.error().message()}});
  }
  if (const auto errors = parts_.targets.replace(next.config); !errors.empty())
    return fail(ErrorKind::config, join(errors, [](const auto& error) { return error.message(); }));
  undo.never();

  if (next.rules.empty())
    log::info("no rules are loaded, so no alert can fire", {{"cure", "set rules.builtin: true"}});
  for (const auto& warning : rule_warnings(next.config, next.rules))
    log::warning("problem with the loaded rules", {{"reason", warning.print()}});
  for (const auto& warning : next.warnings)
    log::warning("a setting may not have the intended effect", {{"reason", warning.print()}});
  for (const auto& pattern : next.config.unmatched_target_files)
    log::warning("a pattern in target_files matches no file", {{"pattern", pattern}});

  notify->alert_names = alert_names(next.rules);
  notify->url = page_url(next.config, own_url(listening_, next.web.tls));
  parts_.notifier.configure(std::move(*notify));
  parts_.site.set_users(server_users(next.web));
  const bool in_prometheus =
      !next.config.rules.scrape_labels.empty() || !next.config.alerting.prometheus.url.empty();
  parts_.site.show_alerts(!in_prometheus);
  parts_.site.export_essential_only(next.config.metrics == "essential");

  config_ = std::move(next.config);
  web_ = std::move(next.web);
  parts_.rules.configure(config_, parts_.targets.asked_here(config_), std::move(next.rules), url());
  parts_.site.queries().configure(exporting::query_settings(parts_.rules));
  parts_.chronicle.configure(config_);
  parts_.recorder.set_limit(config_.recording.max_bytes);
  parts_.targets.adopt(config_, std::move(found));
  missing_rules_ =
      next.unreadable_rules.empty() ? idle_text(next.idle_rules) : unreadable_text(next.unreadable_rules);
  ++taken_;
  ++changes_;
  return {};
}

/// Uses the text that was loaded, because the configuration file may be partly edited by now.
Task<void> Configuration::renew_secrets() {
  SecretFiles files, web_files;
  bool timed_out = false;
  while (true) {
    const bool slept = co_await async::sleep_until(next_tick(parts_.clock.steady(), kSecretPollInterval));
    if (!slept) co_return;
    if (config_.secrets.empty() && web_.secrets.empty()) continue;

    const auto before = taken_;
    auto job = [files, web_files, text = config_.text, file = config_.file,
                target_files = config_.target_files, secrets = config_.secrets, web_secrets = web_.secrets] {
      SecretPoll out{.files = files, .web_files = web_files};
      if (text && out.files.are_renewed(secrets))
        out.loaded = config::load_again(*text, file, target_files, config_kinds());
      if (!out.web_files.are_renewed(web_secrets)) return out;
      for (const auto& secret : web_secrets)
        out.web.push_back({.path = secret.path, .stamp = config::stamp_of(secret.path)});
      return out;
    };
    auto polling =
        async::run(&parts_.disk, std::move(job), {.lane = "secrets", .timeout = kConfigurationTimeout});
    auto polled = co_await std::move(polling);
    if (!polled && !timed_out)
      log::warning("cannot check for renewed secrets", {{"reason", polled.error().message()}});
    timed_out = !polled;
    if (timed_out) continue;

    files = std::move(polled->files);
    web_files = std::move(polled->web_files);
    Result<void> taken;
    if (polled->loaded) {
      if (before != taken_) continue;
      keep_unreadable(*polled->loaded, config_);
      auto found = co_await parts_.targets.find_members(polled->loaded->config);
      if (before != taken_) continue;  // that reload has read the secrets too
      taken = take_secrets(std::move(*polled->loaded), std::move(found));
    }

    const bool for_page = !polled->web.empty() && before == taken_;
    if (for_page) {
      if (const auto set = parts_.http.set_tls(server_tls(web_)); set) {
        web_.secrets = polled->web;
      } else {
        taken = set;
      }
    }

    if (!polled->loaded && !for_page) continue;
    if (taken) {
      log::info("renewed secrets are in use");
    } else {
      log::error("cannot use the renewed secrets; keeping the previous ones",
                 {{"reason", taken.error().message()}});
    }
  }
}

Result<void> Configuration::take_secrets(config::Loaded next, std::shared_ptr<members::Targets> found) {
  auto notify = notify_options(next.config);
  if (notify) {
    notify->alert_names = parts_.notifier.alert_names();
    notify->url = url();
    parts_.notifier.configure(std::move(*notify));
    config_.alerting = next.config.alerting;
  }
  if (const auto taken = take_targets(std::move(next.config), std::move(found)); !taken) return taken;
  if (!next.problems.empty())
    return fail(ErrorKind::config, join(next.problems, [](const auto& problem) { return problem.print(); }));
  if (!notify) return std::unexpected(notify.error());
  return {};
}

/// A reload or renewed secrets may come in between. They discover the targets too.
Task<void> Configuration::update_targets() {
  const auto before = changes_;
  auto next = config_;
  auto found = co_await parts_.targets.find_members(next);
  if (before != changes_) co_return;
  if (const auto taken = take_targets(std::move(next), std::move(found)); !taken)
    log::error("cannot monitor the discovered targets", {{"reason", taken.error().message()}});
}

/// `next` was loaded from the same texts as the configuration in effect.
Result<void> Configuration::take_targets(config::Config next, std::shared_ptr<members::Targets> found) {
  if (const auto errors = parts_.targets.replace(next); !errors.empty())
    return std::unexpected(errors.front());
  for (const auto& id : parts_.targets.asked_here(next)) {
    if (std::ranges::find(config_.targets, id, id_of) == config_.targets.end())
      parts_.rules.take(id, std::nullopt);
  }
  config_ = std::move(next);
  ++changes_;
  parts_.chronicle.configure(config_);
  parts_.targets.adopt(config_, std::move(found));
  return {};
}

std::string Configuration::url() const {
  return page_url(config_, own_url(listening_, web_.tls));
}

/// No request is served before control returns to the event loop, and by then the users are set.
Result<void> Configuration::listen(bool tls) {
  for (const auto& address : files_.listen) {
    const auto bound = parts_.http.listen(address);
    if (!bound) return std::unexpected(bound.error().within("cannot listen"));
    listening_.push_back(*bound);
    log::info("listening", {{"address", bound->print()}, {"tls", tls ? "true" : "false"}});
    if (!tls && !is_loopback(bound->host)) {
      log::warning("the HTTP server is reachable from other hosts without TLS; see --web.config.file",
                   {{"address", bound->print()}});
    }
  }
  return {};
}

std::optional<probes::Reflector::Stats> Configuration::reflector_totals() const {
  if (!reflector_) return earlier_totals_;
  return add_earlier_totals(reflector_->stats(), earlier_totals_.value_or(probes::Reflector::Stats()));
}

/// The previous reflector is closed first, because it may have the same address.
Result<void> Configuration::reflect(const config::ReflectorOptions& options) {
  earlier_totals_ = reflector_totals();
  reflector_.reset();

  auto opened = open_reflector(parts_.executor, options);
  if (!opened) return std::unexpected(opened.error().within("reflector"));
  reflector_ = std::move(*opened);
  if (!reflector_) return {};
  for (auto& task : reflector_->tasks()) parts_.tasks.spawn("reflector", std::move(task));
  for (const auto& at : reflector_->listening()) {
    log::info("reflecting", {{"address", net::HostPort(at.address().to_string(), at.port()).print()}});
  }
  return {};
}

}  // namespace qw

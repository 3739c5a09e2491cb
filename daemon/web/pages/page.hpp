#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// The policy that the pages keep: nothing inline, nothing from elsewhere.
inline constexpr std::string_view kPolicy =
    "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self'; "
    "base-uri 'self'; form-action 'self'; frame-ancestors 'none'";

struct Section {
  std::string id;
  std::string html;  ///< a <div> with this id, whatever is in it
};

/// The page at "/" in its parts, which change at different times. Their order is the page's.
std::vector<Section> sections(const View& view);

/// What comes before and after the sections. `path`: of the page itself; `live`: where the script listens for
/// changes. Without it, the script fetches a page again every few seconds if an ID starts with "part-".
std::string page_head(std::string_view title, std::string_view path, std::string_view live, WallTime now);
/// From a page at this path to "/", without a path that another web server may have put before it: "../".
std::string way_home(std::string_view path);
std::string page_tail();

struct TargetQuery {
  std::string range = {};  ///< of the plots: 30m, 6h, 24h or 7d
  bool raw = false;        ///< the facts and samples of the last round instead
};
/// The page of one target. `round` is of the view's snapshot.
std::string target_page(const View& view, const Round& round, const TargetQuery& query = {});

/// The part of page_head() with the links to the main pages, the search field and the time of the data.
std::string page_header(std::string_view path, WallTime now);
/// For something that does not exist, at least not now.
std::string missing_page(std::string_view title, std::string_view path, WallTime now);

/// The page of one alert, at `path`. The view has the alerts of that name; `explanation` says why it fires or
/// not, and is served as plain text at `as_text`.
std::string alert_page(const View& view, std::string_view name, std::string_view path,
                       std::string_view as_text, std::string_view explanation);

/// What is served at /status.css and /status.js, and what the pages ask for so that no old one is used.
std::string_view style_sheet();
std::string_view script();
/// The same for /status.svg, which browsers put beside the title.
std::string_view icon();
std::string style_sheet_url();
std::string script_url();

}  // namespace qw::status

inline constexpr std::string_view kLeaders = "quorumwatch_leaders";

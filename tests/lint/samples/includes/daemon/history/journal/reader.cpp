find(metric::kLeaders);  // "quorumwatch_leaders"
find("quorumwatch_leaders");  // BAD
find("quorumwatch_not_shared_yet");  // BAD
print("http://host", "quorumwatch_rtt_slow{part=\"self\"}");  // BAD

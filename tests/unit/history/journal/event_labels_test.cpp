#include <gtest/gtest.h>

#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/incident_record.hpp"

namespace qw::journal {
namespace {

TEST(EventLabels, ALabelValueCannotImitateAnotherLabel) {
  Event event;
  event.what = "firing";
  event.subject = "Late topic=jobs host=db-1";
  event.labels = {{"topic", "jobs host=db-1"}};
  const auto stored = decode_event(encode_event(event)).value();
  EXPECT_EQ(label_of_alert(stored, "topic"), "jobs host=db-1");
  EXPECT_EQ(label_of_alert(stored, "host"), "");

  event.labels = {};
  EXPECT_EQ(label_of_alert(decode_event(encode_event(event)).value(), "host"), "db-1")
      << "an earlier release";
}

}  // namespace
}  // namespace qw::journal

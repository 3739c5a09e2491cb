#pragma once
#include <expat.h>
#include <memory>
#include <string>
#include <string_view>
#include "daemon/core/base/shown_name.hpp"

namespace qw::wire {

struct XmlAttributes {
  const XML_Char** pairs;

  std::string_view operator[](std::string_view name) const {
    for (const auto* at = pairs; *at != nullptr; at += 2) {
      if (name == at[0]) return at[1];
    }
    return {};
  }
  bool is(std::string_view name) const { return (*this)[name] == "true"; }
  std::string name(std::string_view key) const { return shown_name((*this)[key], 256); }
};

/// Calls begin() and end() for each element of a document.
class XmlReader {
 public:
  XmlReader() = default;
  XmlReader(const XmlReader&) = delete;
  XmlReader& operator=(const XmlReader&) = delete;
  virtual ~XmlReader() = default;

 protected:
  /// Returns whether the whole document was read.
  bool parse(std::string_view xml) {
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(
        parser_.get(),
        [](void* self, const XML_Char* name, const XML_Char** pairs) {
          static_cast<XmlReader*>(self)->begin(name, {pairs});
        },
        [](void* self, const XML_Char* name) { static_cast<XmlReader*>(self)->end(name); });
    // Entities are declared there.
    XML_SetStartDoctypeDeclHandler(parser_.get(),
                                   [](void* self, const XML_Char*, const XML_Char*, const XML_Char*, int) {
                                     static_cast<XmlReader*>(self)->stop();
                                   });
    return XML_Parse(parser_.get(), xml.data(), static_cast<int>(xml.size()), 1) == XML_STATUS_OK;
  }
  void stop() { XML_StopParser(parser_.get(), XML_FALSE); }

 private:
  virtual void begin(std::string_view element, XmlAttributes has) = 0;
  virtual void end(std::string_view element) = 0;

  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser_{XML_ParserCreate(nullptr),
                                                                       &XML_ParserFree};
};

}  // namespace qw::wire

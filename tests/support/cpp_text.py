"""Prepares C++ source for lints that match patterns."""

import re

_COMMENT_OR_LITERAL = re.compile(
    r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'', re.S
)


def blanked(text: str) -> str:
    """The text with comments and literals replaced by spaces, so that positions stay the same."""

    def blank(match: re.Match[str]) -> str:
        # A separator in a number such as 1'000 is not a literal.
        if match[0].startswith("'") and text[match.start() - 1 : match.start()].isdigit():
            return match[0]
        return re.sub(r"[^\n]", " ", match[0])

    return _COMMENT_OR_LITERAL.sub(blank, text)

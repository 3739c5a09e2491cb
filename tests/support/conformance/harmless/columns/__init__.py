"""The columns of the harmlessness suite. Each public class combines Harmless with a conformance column."""

from support.conformance.columns import find

COLUMNS = dict(sorted(find(__name__)))

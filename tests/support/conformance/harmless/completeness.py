"""The part of tests/lint/conformance that covers the harmlessness suite."""

from pathlib import Path

from support.conformance import columns
from support.conformance.harmless.column import Harmless
from support.conformance.harmless.columns import COLUMNS
from support.conformance.harmless.scenarios import SCENARIOS
from support.pasting import ALL_BLOCKS, BLOCKS
from support.paths import ROOT

_DIRECTORY = "tests/support/conformance/harmless/columns"
_COMMON_HOOKS = {"seed", "application_state", "assert_replicating"}
_WITHOUT_DEFAULT = _COMMON_HOOKS | {"downstream", "footprint", "rotate_password"}


def _column_problems(column):
    for scenario in sorted({*column.inapplicable, *column.true_pages, *column.spent_by} - SCENARIOS.keys()):
        yield f"names the unknown scenario {scenario}"
    for scenario, reason in column.inapplicable.items():
        if not reason.endswith("."):
            yield f"needs a sentence that explains why {scenario} does not apply"

    hooks = _COMMON_HOOKS | {hook for name, (hook, _) in SCENARIOS.items() if name not in column.inapplicable}
    for hook in sorted(hooks & _WITHOUT_DEFAULT):
        if getattr(column, hook) is getattr(Harmless, hook):
            yield f"lacks {hook}(): define it, or give a reason in `inapplicable`"

    for info in sorted(set(column.setup_blocks) - BLOCKS.keys()):
        yield f"runs the block '{info}', which is not in the manual"
    page = f"probes/systems/{column.system}/README.md"
    text = " ".join(Path(ROOT, page).read_text(encoding="utf-8").split())
    for bound in column.bounds.values():
        if bound.documented not in text:
            yield f'quotes "{bound.documented}", which is not in {page}'


def problems():
    for name, column in COLUMNS.items():
        yield from (f"{_DIRECTORY}: {name} {problem}" for problem in _column_problems(column))

    sources = Path(ROOT).glob("probes/systems/*/*.cpp")
    checked = {path.parent.name for path in sources if b"write_check_field(" in path.read_bytes()}
    checked |= {column.system for column in columns.COLUMNS.values() if column.write_check}
    measured = {col.system for col in COLUMNS.values() if col.bounds and "many_checks" not in col.inapplicable}
    for system in sorted(checked - measured):
        yield f"probes/systems/{system}: has a write check, but no column with `bounds` in {_DIRECTORY}"

    used = {info for column in COLUMNS.values() for info in column.setup_blocks}
    for block in ALL_BLOCKS:
        if "write-check" in block.info and not block.info.startswith("yaml") and block.info not in used:
            yield f"{block.where()}: add '{block.info}' to the `setup_blocks` of a column in {_DIRECTORY}"

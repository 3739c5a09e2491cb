"""Displays panels for given series. A real Prometheus evaluates the queries, and each scenario is a site of its own."""

import json
import urllib.parse

from support import dashboards

# A multiple of the step, so that the subqueries of the graphs see the samples.
NOW = 1_700_000_000


def sample(metric, value, /, **labels):
    labels = {"job": "quorumwatch", "instance": "a:10979", **labels}
    return metric, value, {name: text for name, text in labels.items() if text}


class Scenarios:
    """`scenarios` has a list of samples for each name."""

    def __init__(self, scenarios, server, display):
        self.scenarios, self.server, self.display, self.boards = scenarios, server, display, dashboards.load()
        server.load(
            ({"__name__": metric, "cluster": site, **labels}, [(NOW * 1000, value)])
            for site, samples in scenarios.items()
            for metric, value, labels in samples
        )

    def _query(self, expression, variables):
        form = urllib.parse.urlencode({"query": dashboards.fill(expression, variables), "time": NOW})
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        status, body = self.server.request("POST", "/api/v1/query", form, headers)
        assert status == 200, body
        return json.loads(body)["data"]["result"]

    def items(self, scenario, board, title, kind, **variables):
        """The items of a panel, or of an annotation if `kind` is "annotation"."""
        assert scenario in self.scenarios, scenario
        board, variables = self.boards[board], {"cluster": scenario, "__interval": "20s", **variables}
        if kind == "annotation":
            (annotation,) = (one for one in board["annotations"]["list"] if one["name"] == title)
            return self.display.annotation(annotation, self._query(annotation["expr"], variables))
        (panel,) = (one for one in dashboards.panels(board) if (one["title"], one["type"]) == (title, kind))
        results = [self._query(target["expr"], variables) for target in panel["targets"]]
        return self.display.panel(panel, results, {})

    def stat(self, scenario, board, title, **variables):
        return sorted((item.text, item.color) for item in self.items(scenario, board, title, "stat", **variables))

    def rows(self, scenario, board, title, **variables):
        """Each row of a table as one line, without the site and the empty cells."""
        columns = {}
        for item in self.items(scenario, board, title, "table", **variables):
            columns.setdefault(item.name.rpartition(" / ")[2], []).append(item.text)
        columns.pop("cluster", None)
        return [" ".join(" ".join(row).split()) for row in zip(*columns.values(), strict=True)]

"""Runs `ok-to-stop`, cuts the power whatever the answer is, and compares each line with the clients' experience."""

import concurrent.futures
import json
import subprocess
import time

_EXIT_CODES = {"yes": 0, "unknown": 1, "no": 3}
UNSAFE, CAUTIOUS = "WRONG: yes before harm", "refused a harmless stop"
ALLOWED, REFUSED, UNSCORED = "allowed a harmless stop", "refused a harmful stop", "not scored"


def _damage(site, plans):
    """Returns the systems that the damage alone has broken."""
    damaged = [(plan, site.clusters[plan.system]) for plan in plans if plan.damage]
    for plan, cluster in damaged:
        cluster.damage(plan.damage, cluster.processes()[plan.damaged])
    began = time.time()
    return {plan.system for plan, _ in damaged if not site.clients[plan.system].survives(began)}


def _restart(site, plans):
    for plan in plans:
        if plan.damage == "restarted":
            cluster = site.clusters[plan.system]
            name = cluster.processes()[plan.damaged]
            site.lab("start", name, *cluster.start_flags(name))


def _query(site, hosts):
    command = [*site.beside_daemon(), site.program, "ok-to-stop", *hosts, "--output=json"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert done.stdout, done.stderr
    response = json.loads(done.stdout)
    assert done.returncode == _EXIT_CODES[response["answer"]], done
    assert response["answer"] != "yes" or all(line["answer"] == "yes" for line in response["clusters"]), response
    return response


def carry_out(site, plan):
    """Returns a result for each cluster."""
    if plan.daemon_sees_damage_begin:
        site.monitor()
        site.daemon.rounds(0)
    broken = _damage(site, plan.clusters)
    if not plan.daemon_sees_damage_begin:
        site.monitor()
    _restart(site, plan.clusters)
    queried = time.time()
    response = _query(site, plan.stopped)
    site.cut_power(plan.stopped)
    cut = time.time()

    def result_of(planned):
        client, targets = site.clients[planned.system], site.clusters[planned.system].judged_targets()
        survived = planned.system not in broken and client.survives(cut)
        return {
            "system": planned.system,
            "plan": str(planned),
            "lines": [line for line in response["clusters"] if line["target"] in targets],
            "is_affected": bool(set(planned.homes) & set(plan.stopped)),
            "was_broken": planned.system in broken,
            "outage": not survived,
            "pause_seconds": round(client.longest_pause(cut), 1),
            "last_error": client.last_error,
            "lost_writes": client.lost_writes(queried) if survived else None,
        }

    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(result_of, plan.clusters))


def score(result):
    """A missing line counts as yes, because it does not prevent the stop."""
    if result["was_broken"] or not (result["is_affected"] or result["lines"]):
        return UNSCORED
    if any(line["answer"] != "yes" for line in result["lines"]):
        return REFUSED if result["outage"] or result["lost_writes"] else CAUTIOUS
    is_announced = any(line["may_lose_data"] for line in result["lines"])
    return UNSAFE if result["outage"] or (result["lost_writes"] and not is_announced) else ALLOWED

#!/usr/bin/env tests/python
"""The status page in a real browser, of a daemon that watches real servers: what it shows is what the API says, changes arrive
without a reload, a fault stands at the top of a phone, and the browser has nothing to complain about.

    QW_BUILD_DIR=build/release tests/e2e/status_page_test.py
"""
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse
import urllib.request

from support import browser
from support.daemon import Daemon
from support.labs import lab
from support.paths import BUILD
from support.waiting import until

SKIPPED = 77
HOSTILE = "<img src=x onerror=alert(1)>"
STREAMS = 200
RULES = """
groups:
  - name: test
    rules:
      - alert: NobodyAnswers
        expr: quorumwatch_probe_success{system="redis"} == 0
        labels: {severity: warning, markup: "<b>bold</b>"}
        annotations:
          summary: A target does not answer.
          description: "{{ $labels.system }} {{ $labels.target }} does not answer."
          runbook_url: https://example.org/runbooks/NobodyAnswers.md
"""


def main():
    missing = "needs root, for network namespaces" if os.geteuid() != 0 else None if browser.program() else "no Chromium is installed"
    if missing:
        print(f"NOT TESTED: {missing}")
        return 1 if os.environ.get("CI") else SKIPPED
    folder = tempfile.mkdtemp(prefix="qw-status-")
    lab_folder = os.path.join(folder, "lab")
    daemon = None
    try:
        lab(lab_folder, "--temporary", "up", "etcd", "--members", "3", "--pre-vote")
        shown = lab(lab_folder, "show")
        daemon, url = start_daemon(folder, shown)
        until(lambda: daemon.poll() is not None or answers(url + "/-/ready"), 20, "the daemon to be ready")
        assert daemon.poll() is None, "the daemon has ended"
        Daemon(*url.removeprefix("http://").split(":"), process=daemon)  # The lab's barrier now waits for it.
        until(lambda: len(get(url + "/api/v1/targets")["targets"]) == 4, 20, "the first rounds")
        until(lambda: get(url + "/api/v1/alerts")["data"]["alerts"], 20, "an alert")
        shows_what_the_api_says(url)
        has_a_page_for_each_target(url)
        navigates_and_searches(url)
        the_cluster_page_follows_a_failover(url, lab_folder, shown)
        works_without_script(url)
        offers_the_local_time(url)
        a_fault_is_seen_on_a_phone(url, lab_folder, shown)
        an_unreachable_host_is_one_red_row(url, lab_folder, shown)
        many_open_pages_are_all_updated(url)
        ends_with_open_pages(url, daemon)
        daemon, url = start_daemon(folder, shown)
        remembers_the_failover(url)
    finally:
        if daemon and daemon.poll() is None:
            daemon.terminate()
        if daemon and daemon.wait() != 0:
            with open(os.path.join(folder, "log"), encoding="utf-8") as log:
                print(log.read())
        lab(lab_folder, "down", "--remove")
        shutil.rmtree(folder, ignore_errors=True)
    print("the status page works")
    return 0


def start_daemon(folder, shown):
    members = ", ".join(f"{node['address']}:{node['port']}" for node in shown["nodes"].values() if node["system"] == "etcd")
    hosts = ", ".join(node["address"] for node in shown["nodes"].values() if node["system"] == "etcd")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        dead = listener.getsockname()[1]
    os.makedirs(os.path.join(folder, "state"), exist_ok=True)
    write(os.path.join(folder, "test.rules.yml"), RULES)
    write(os.path.join(folder, "quorumwatch.yml"), f"""\
defaults: {{interval: 1s, timeout: 900ms}}
targets:
  - {{system: etcd, name: control-plane, members: [{members}], labels: {{team: platform}}}}
  - {{system: nodes, name: mesh, members: [{hosts}], methods: [tcp], tcp_port: 2380}}
  - {{system: redis, name: sessions, members: ["127.0.0.1:{dead}"]}}
  - {{system: redis, name: hostile, members: ["127.0.0.1:{hostile_server()}"]}}
rules: {{builtin: false, files: [test.rules.yml], interval: 1s}}
""")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    log = open(os.path.join(folder, "log"), "w", encoding="utf-8")
    with log:
        process = subprocess.Popen(
            [os.path.join(BUILD, "quorumwatch"), "run", f"--config.file={folder}/quorumwatch.yml",
             f"--web.listen-address=127.0.0.1:{port}", f"--storage.path={folder}/state"], stdout=log, stderr=log)
    return process, f"http://127.0.0.1:{port}"


def hostile_server():
    """The port of a server whose errors are markup."""
    listener = socket.create_server(("127.0.0.1", 0))

    def serve():
        while True:
            client, _ = listener.accept()
            with client:
                try:
                    client.settimeout(1)
                    while asked := client.recv(65536):
                        client.sendall(f"-ERR {HOSTILE}\r\n".encode() * len(re.findall(rb"(?:^|\n)\*\d+\r", asked)))
                except OSError:
                    pass

    threading.Thread(target=serve, daemon=True).start()
    return listener.getsockname()[1]


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def get(url):
    with urllib.request.urlopen(url, timeout=10) as reply:
        return json.load(reply)


def answers(url):
    try:
        with urllib.request.urlopen(url, timeout=2):
            return True
    except OSError:
        return False


def no_complaints(page):
    assert not page.complaints, page.complaints


def unfold(page, *sections):
    for section in sections:
        page.run(f"document.querySelector('#{section} summary').click()")


def shows_what_the_api_says(url):
    with browser.Browser() as page:
        page.open(url + "/#alerts")
        targets = get(url + "/api/v1/targets")["targets"]
        rows = page.run("[...document.querySelectorAll('#targets tbody tr')].map((row) => [...row.cells].map((cell) => cell.innerText))")
        cells = {row[0].split()[1]: row for row in rows}
        assert sorted(cells) == sorted(target["target"] for target in targets), rows
        assert set(list(cells)[:2]) == {"hostile", "sessions"}, f"the unhealthy targets are not first: {rows}"
        assert all("unknown" in cell for cell in cells["sessions"][2:]), rows
        etcd = next(target for target in targets if target["system"] == "etcd")
        (leader,) = {claim["member"].split(":")[0] for claim in etcd["facts"]["claims"] if claim["claim"] == "leader"}
        _, _, elections, split_brain, _, consumer_lag, *_ = cells["control-plane"]
        assert leader in elections and split_brain.strip() == "no" and consumer_lag == "", rows
        alerts = get(url + "/api/v1/alerts")["data"]["alerts"]
        rows = page.run("[...document.querySelectorAll('#alerts tbody tr')].map((row) => row.innerText)")
        assert len(rows) == len(alerts), (rows, alerts)
        for alert in alerts:
            assert any(alert["annotations"]["description"] in row and "<b>bold</b>" in row for row in rows), (alert, rows)
        assert page.run("document.querySelector('#alerts a[aria-label^=runbook]').href") == alerts[0]["annotations"]["runbook_url"]
        # What is hostile is text, and nothing of it is an element.
        assert HOSTILE in page.run("document.getElementById('wrong').textContent"), page.text("#wrong")
        assert page.run("document.images.length") == 0
        structure = page.run("""({main: document.querySelectorAll('main').length, lang: document.documentElement.lang,
            titled: [...document.querySelectorAll('section')].every((s) => document.getElementById(s.getAttribute('aria-labelledby'))),
            headers: [...document.querySelectorAll('thead th')].every((th) => th.scope === 'col'),
            unnamed: [...document.querySelectorAll('svg:not(svg svg)')].filter((svg) => !svg.getAttribute('aria-label')).length})""")
        assert structure == {"main": 1, "lang": "en", "titled": True, "headers": True, "unnamed": 0}, structure
        page.wait_for("document.getElementById('connection').textContent === 'live'")
        assert page.text("#connection") == "live"
        no_complaints(page)


def has_a_page_for_each_target(url):
    with browser.Browser() as page:
        page.open(url + "/")
        paths = page.run("[...document.querySelectorAll('#targets tbody th a')].map((a) => a.href)")
        for path in paths:
            page.open(path)
            assert page.text("h1") and page.text("#members"), path
        page.open(f"{url}/target/etcd/control-plane")
        assert page.run("document.querySelectorAll('#topology .box.leads').length") == 1, page.text("#topology")
        page.open(page.run("document.getElementById('raw').href"))
        shown = page.text("#samples")
        etcd = next(target for target in get(url + "/api/v1/targets")["targets"] if target["system"] == "etcd")
        assert 'quorumwatch_leaders{system="etcd",target="control-plane",team="platform"}' in shown, shown[:2000]
        for claim in etcd["facts"]["claims"]:
            assert claim["member"] in page.text("#facts"), claim
        page.open(url + "/")
        journal = page.run("[...document.querySelectorAll('#timeline a')].map((a) => a.href).find((href) => href.includes('journal'))")
        told = get(journal)["data"]
        assert any(event["what"] == "started" for event in told["events"]) and not told["more"], told
        assert get(url + "/api/v1/journal?limit=1")["data"]["more"], "one of several is all"
        no_complaints(page)
    assert not answers(url + "/target/etcd/nobody"), "a page for a target that is none"


def navigates_and_searches(url):
    def follow(selector, text):
        page.open(page.run(f"[...document.querySelectorAll('{selector} a')].find((a) => a.innerText.includes('{text}')).href"))

    with browser.Browser(width=390, height=844) as page:
        page.open(url + "/")
        for name, shows in (("clusters", "control-plane"), ("hosts", "127.0.0.1"), ("incidents", "sessions"), ("alerts", "NobodyAnswers"),
                            ("runbooks", "quorum and split brain"), ("overview", "Timeline")):
            follow("header nav", name)
            assert page.text("header [aria-current=page]") == name and shows in page.text("main"), (name, page.text())
            assert page.run("document.documentElement.scrollWidth") <= 390, f"{name} is too wide"
        follow("header nav", "hosts")
        assert "connection refused" in page.text("#hosts") and "unreachable" not in page.text("#hosts"), page.text("#hosts")
        follow("header nav", "alerts")
        follow("#alerts", "NobodyAnswers")
        assert page.text("h1") == "NobodyAnswers" and "Explanation" in page.text("main"), page.text("main")
        follow("header nav", "clusters")
        follow("main .choices", "platform")
        assert "control-plane" in page.text("#clusters") and "sessions" not in page.text("#clusters"), page.text("main")
        follow("header nav", "runbooks")
        page.run("document.querySelector('header input').value = 'SESS'")
        page.open(page.run("((form) => form.action + '?' + new URLSearchParams(new FormData(form)))(document.querySelector('header form'))"))
        assert "sessions" in page.text("#clusters") and "NobodyAnswers" in page.text("#alerts"), page.text("main")
        assert "control-plane" not in page.text("main"), page.text("main")
        no_complaints(page)


def the_cluster_page_follows_a_failover(url, lab_folder, shown):
    with browser.Browser() as page:
        page.open(url + "/target/etcd/control-plane?range=6h")
        page.run("window.kept = true")
        old = page.text("#topology .box.leads strong")
        victim = next(name for name, node in shown["nodes"].items() if f"{node['address']}:{node['port']}" == old)
        for step, seen in (("kill", f"document.querySelector('#topology .box.failed strong')?.innerText === '{old}'"),
                           ("start", "document.querySelectorAll('#topology li li').length === 2 && !document.querySelector('#topology .failed')")):
            lab(lab_folder, step, victim)
            assert page.wait_for(seen, 60), page.text("#topology")
            assert page.wait_for("document.querySelector('#week').innerText.includes('degraded for')", 60), page.text("#week")
        assert page.run("window.kept") and page.text("#week [aria-current=true]") == "6 hours", "the update left the page"
        x, y = page.run("((svg) => { svg.scrollIntoView(); const box = svg.getBoundingClientRect(); return [box.right - 1, box.top + 5]; })"
                        "(document.querySelectorAll('#week .strip')[1])")
        page.call("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)
        assert page.wait_for(r"/^\d\d:\d\d: ([\d.]+:2379|no leader)$/.test(document.getElementById('tip').innerText)"), page.text("#tip")
        no_complaints(page)


def remembers_the_failover(url):
    def shown():
        with urllib.request.urlopen(url + "/target/etcd/control-plane?range=7d", timeout=10) as reply:
            return re.search(r"Availability: (degraded|failing) for", reply.read().decode())

    until(shown, 30, "the history of the previous run", ignoring=OSError)


def works_without_script(url):
    with browser.Browser(script=False) as page:
        page.open(url + "/")
        # The browser itself can still be asked.
        document = page.call("DOM.getDocument", depth=-1, pierce=True)["root"]
        text = json.dumps(document)
        assert '"META"' in text and "refresh" in text, "no refresh for those without script"
        assert '"replication lag"' in text


def offers_the_local_time(url):
    def minutes_ahead(selector):
        shown, utc = page.run(f"((time) => [time.textContent, time.dateTime])(document.querySelector('{selector}'))")
        hour, minute = re.search(r"(\d\d):(\d\d)", shown).groups()
        return ((int(hour) - int(utc[11:13])) * 60 + int(minute) - int(utc[14:16])) % 1440

    with browser.Browser() as page:
        page.call("Emulation.setTimezoneOverride", timezoneId="Asia/Kolkata")
        page.open(url + "/")
        assert minutes_ahead("#as-of") == 0
        page.run("document.getElementById('zone').click()")
        assert minutes_ahead("#as-of") == minutes_ahead("#wrong time") == 330
        page.open(url + "/incident/")
        assert minutes_ahead("main time") == 330, "the choice is not remembered"
        no_complaints(page)


def a_fault_is_seen_on_a_phone(url, lab_folder, shown):
    with browser.Browser(width=390, height=844) as page:
        page.open(url + "/")
        page.wait_for("document.getElementById('connection').textContent === 'live'")
        page.run("window.kept = document.getElementById('wrong-title')")
        page.run("document.querySelector('footer a').focus({preventScroll: true})")
        victim = next(name for name, node in shown["nodes"].items() if node["system"] == "etcd")
        member = f"{shown['nodes'][victim]['address']}:{shown['nodes'][victim]['port']}"
        lab(lab_folder, "kill", victim)
        began = time.monotonic()
        seen = f"""(() => {{
            const card = [...document.querySelectorAll('#wrong .card')].find((card) => card.innerText.includes('control-plane'));
            if (!card || !card.innerText.includes({json.dumps(member)})) return null;
            // The two Redis targets are critical, so their cards come first.
            const box = document.querySelector('#wrong .card.critical').getBoundingClientRect();
            return {{top: box.top, bottom: box.bottom, wide: document.documentElement.scrollWidth}};
        }})()"""
        box = page.wait_for(seen, 20)
        took = time.monotonic() - began
        assert box, "the fault is not shown:\n" + page.text("#wrong")
        print(f"the fault was shown after {took:.1f} s; the worst incident is from {box['top']:.0f} to {box['bottom']:.0f} of 844 pixels")
        assert 0 <= box["top"] and box["bottom"] <= 844, f"the worst incident is at {box}:\n" + page.text("#wrong")
        row = "[...document.querySelectorAll('#targets tbody tr')].find((row) => row.innerText.includes('control-plane'))"
        assert page.wait_for(f"{row}.innerText.includes('2 of 3 up')"), page.text("#targets")
        assert box["wide"] <= 390, f"the page is {box['wide']} pixels wide"
        # Nothing was loaded again: the same elements are there, and the focus is where it was.
        assert page.run("window.kept === document.getElementById('wrong-title')"), "the page was loaded again"
        assert page.run("document.activeElement.closest('footer') !== null"), "the focus is lost"
        lab(lab_folder, "start", victim)
        gone = "![...document.querySelectorAll('#wrong .card')].some((card) => card.innerText.includes('control-plane'))"
        assert page.wait_for(gone, 30), "the healed fault is still shown:\n" + page.text("#wrong")
        unfold(page, "timeline")
        assert page.wait_for("document.querySelector('#timeline').innerText.includes('ended')", 20), page.text("#timeline")
        no_complaints(page)


def an_unreachable_host_is_one_red_row(url, lab_folder, shown):
    victim = [name for name, node in shown["nodes"].items() if node["system"] == "etcd"][-1]
    host = shown["nodes"][victim]["address"]
    row = f"[...document.querySelectorAll('#hosts tbody tr')].find((row) => row.cells[0].firstChild.textContent === '{host}')"
    with browser.Browser(width=390, height=844) as phone, browser.Browser() as desktop:
        for page in (phone, desktop):
            page.open(url + "/")
        lab(lab_folder, "cut", victim, "--from-monitor")
        for page in (phone, desktop):
            # The two Redis targets are critical and unrelated, so the cause is a card and not the headline.
            # Until the mesh confirms the failure too, the cause suspects a firewall and names the etcd port.
            assert page.wait_for(f"document.querySelector('#wrong .cause')?.innerText.match(/Host {host} is (unreachable|down or cut off)[.]/)", 60), page.text("#wrong")
            assert page.wait_for(f"{row}.querySelectorAll('.bad').length === 3"), page.text("#hosts")
            assert page.wait_for(f"""document.querySelector('#history [aria-label^="{host}: all probes failed"]') !== null""", 30), page.text("#history")
            assert "Evidence" in page.text("#wrong .cause summary"), page.text("#wrong")
            page.run("document.querySelector('#wrong .cause summary').click()")
            assert f"{host}:2379: probe failed" in page.text("#wrong .cause details"), page.text("#wrong")
            unfold(page, "history")
            edges = page.run("[...document.querySelectorAll('#history .plot > svg')].map((svg) => svg.getBoundingClientRect()).map((box) => [box.left, box.right])")
            assert len(edges) > 4 and all(edge == edges[0] for edge in edges), f"the plots do not share one axis: {edges}"
            assert page.run("[document.documentElement, document.getElementById('hosts')].every((one) => one.scrollWidth <= one.clientWidth)"), "too wide"
            no_complaints(page)
        lab(lab_folder, "heal")
        assert desktop.wait_for(f"{row}.querySelectorAll('.bad').length === 0", 60), desktop.text("#hosts")


def many_open_pages_are_all_updated(url):
    """tests/deep/limits holds what they cost."""
    streams = [open_stream(url) for _ in range(STREAMS)]
    for stream in streams:
        stream.settimeout(30)
        assert stream.recv(4096), "the stream ended"
    for stream in streams:
        stream.close()


def open_stream(url):
    address = urllib.parse.urlsplit(url)
    stream = socket.create_connection((address.hostname, address.port))
    stream.sendall(b"GET /events?since=0 HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n")
    head = b""
    while b"\r\n\r\n" not in head:
        head += stream.recv(4096)
    assert head.startswith(b"HTTP/1.1 200 "), head
    return stream


def ends_with_open_pages(url, daemon):
    streams = [open_stream(url) for _ in range(20)]
    daemon.send_signal(signal.SIGTERM)
    assert daemon.wait(timeout=10) == 0
    for stream in streams:
        stream.close()


sys.exit(main())

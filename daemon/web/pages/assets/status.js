// Everything that this script shows comes from the server as escaped HTML. Without it, the page refreshes itself.
'use strict';
(() => {
  const kSilence = 25000, kPoll = 5000;
  const live = document.body.dataset.live;
  const connection = document.getElementById('connection');
  let heard = Date.now(), polling = false;

  const say = (text, stale) => {
    if (connection.textContent !== text) connection.textContent = text;
    document.body.classList.toggle('stale', stale);
  };
  const news = (text) => { heard = Date.now(); say(text, false); };

  // The server writes UTC. The choice of the browser's time zone is remembered for all pages.
  const zone = document.getElementById('zone');
  let local = false;
  try { local = localStorage.getItem('quorumwatch-time') === 'local'; } catch { /* storage is blocked */ }
  // "2026-01-31T12:00:00", in the chosen time zone.
  const stamp = (time) => {
    const date = new Date(time);
    return new Date(date - (local ? date.getTimezoneOffset() * 60000 : 0)).toISOString().slice(0, 19);
  };
  const showTimes = (root) => {
    for (const time of root.querySelectorAll('time[datetime]')) {
      const text = stamp(time.dateTime), today = text.slice(0, 10) === stamp(document.getElementById('as-of').dateTime).slice(0, 10);
      time.textContent = today ? text.slice(11) : text.slice(5, 10) + ' ' + text.slice(11, 16);
    }
    for (const tick of root.querySelectorAll('text[data-at]')) {
      const text = stamp(tick.dataset.at), hour = text.slice(11, 16);
      if (!tick.textContent.includes('-')) {
        tick.textContent = hour;
        continue;
      }
      // The ticks of days are at midnight UTC, which is another hour in most time zones.
      tick.textContent = text.slice(5, 10);
      if (hour === '00:00') continue;
      const suffix = document.createElementNS(tick.namespaceURI, 'tspan');
      suffix.textContent = ' ' + hour;
      tick.append(suffix);
    }
  };
  const showZone = () => {
    const name = Intl.DateTimeFormat().resolvedOptions().timeZone;
    zone.textContent = local ? 'local' : 'UTC';
    zone.title = `Show times in ${local ? 'UTC' : name}`;
    document.getElementById('zone-note').textContent = local ? `times are in ${name}, except within messages` : 'all times are UTC';
    showTimes(document);
  };
  zone.disabled = false;
  zone.addEventListener('click', () => {
    local = !local;
    try { localStorage.setItem('quorumwatch-time', local ? 'local' : 'utc'); } catch { /* it lasts for this page */ }
    showZone();
  });
  showZone();

  // Changes only the characters that differ, so that a selection in the rest of the text survives.
  const patchText = (now, next) => {
    const [old, text] = [now.data, next.data], shorter = Math.min(old.length, text.length);
    let start = 0, end = 0;
    while (start < shorter && old[start] === text[start]) ++start;
    while (end < shorter - start && old.at(-1 - end) === text.at(-1 - end)) ++end;
    if (old !== text) now.replaceData(start, old.length - start - end, text.slice(start, text.length - end));
  };
  // A node that stays in the page keeps its focus, its selection and its scroll position.
  const patch = (now, next) => {
    if (now.nodeType !== Node.ELEMENT_NODE) return patchText(now, next);
    for (const name of new Set([...now.getAttributeNames(), ...next.getAttributeNames()])) {
      // The reader decides which sections are open.
      if (name === 'open' || now.getAttribute(name) === next.getAttribute(name)) continue;
      if (next.hasAttribute(name)) now.setAttribute(name, next.getAttribute(name)); else now.removeAttribute(name);
    }
    patchChildren(now, next);
  };
  // Recognises a child after others were inserted or removed before it.
  const keyOf = (node) => node.nodeName + (node.id || node.querySelector?.('[href], [datetime]')?.cloneNode().outerHTML || '');
  const patchChildren = (now, next) => {
    const old = [...now.childNodes], unused = Map.groupBy(old.keys(), (index) => keyOf(old[index]));
    let done = 0;
    for (const child of [...next.childNodes]) {
      const candidates = unused.get(keyOf(child)) ?? [];
      while (candidates[0] < done) candidates.shift();
      if (candidates.length === 0) {
        now.insertBefore(child, old[done] ?? null);
        continue;
      }
      while (done < candidates[0]) old[done++].remove();
      patch(old[done++], child);
    }
    while (done < old.length) old[done++].remove();
  };
  const swap = (next) => {
    const now = next && document.getElementById(next.id);
    if (!now) return;
    showTimes(next);
    const open = [...now.querySelectorAll('details[open][id]')].map((one) => one.id);
    patch(now, next);
    for (const id of open) document.getElementById(id)?.setAttribute('open', '');
  };
  const parse = (html) => new DOMParser().parseFromString(html, 'text/html');
  const setTime = (iso) => {
    const time = document.getElementById('as-of');
    time.dateTime = iso;
    time.textContent = stamp(iso).slice(11);
  };

  const refresh = async () => {
    const reply = await fetch(location.pathname + location.search, { cache: 'no-store', signal: AbortSignal.timeout(kSilence) });
    if (reply.status === 401) return location.reload();
    // The daemon's own page for something that no longer exists is an update too. A proxy's error page is not.
    const page = parse(await reply.text()), time = page.getElementById('as-of');
    if (!time) return;
    setTime(time.dateTime);
    swap(page.getElementById('main'));
    document.title = page.title;
    news(live ? '' : 'live');
  };
  const poll = () => {
    polling = true;
    setTimeout(async () => {
      // After a failure, watch() says how old the page is.
      if (!document.hidden) await refresh().catch(() => {});
      poll();
    }, kPoll);
  };
  document.addEventListener('visibilitychange', () => { if (polling && !document.hidden) refresh().catch(() => {}); });

  const listen = () => {
    const events = new EventSource(live);
    events.onopen = () => news('live');
    events.addEventListener('at', (event) => { setTime(event.data); news('live'); });
    events.addEventListener('section', (event) => {
      const end = event.data.indexOf('\n');
      swap(parse(event.data.slice(end + 1)).getElementById(event.data.slice(0, end)));
      news('live');
    });
    events.onerror = () => {
      if (events.readyState === EventSource.CLOSED && !polling) poll();
    };
    addEventListener('pagehide', () => events.close());
    addEventListener('pageshow', (event) => { if (event.persisted) location.reload(); });
  };
  const watch = () => {
    if (Date.now() - heard > kSilence) {
      say('no update since ' + stamp(heard).slice(11) + ': this page may be stale', true);
    }
  };

  // A link to a folded section opens it.
  const unfold = () => document.getElementById(location.hash.slice(1) + '-details')?.setAttribute('open', '');
  addEventListener('hashchange', unfold);
  unfold();

  addEventListener('click', async ({ target: button }) => {
    if (!button.matches?.('.copyable button, .commands button')) return;
    const commands = button.closest('div').querySelector('pre');
    let copied = true;
    try {
      await navigator.clipboard.writeText(commands.textContent);
    } catch {
      // Browsers have navigator.clipboard only with HTTPS and on localhost.
      getSelection().selectAllChildren(commands);
      copied = document.execCommand('copy');
    }
    button.textContent = copied ? 'Copied' : 'Press Ctrl+C';
  });

  addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') for (const popup of document.querySelectorAll('.signals details[open]')) popup.open = false;
  });

  // A search stays within the chosen team.
  const team = new URLSearchParams(location.search).get('team');
  if (team) document.querySelector('header form').append(Object.assign(document.createElement('input'), { type: 'hidden', name: 'team', value: team }));

  // A plot lists its runs as "SLOTS:TEXT|...", and the period that it covers in seconds since 1970.
  const valueAt = (plot, x) => {
    const box = plot.getBoundingClientRect(), share = Math.min((x - box.left) / box.width, 0.9999);
    const runs = plot.dataset.runs.split('|').map((run) => [parseInt(run, 10) || 0, run.slice(run.indexOf(':') + 1)]);
    const [from, to, slots] = plot.dataset.period.split(' ').map(Number);
    let left = share * slots;
    const text = runs.find(([width]) => (left -= width) < 0)?.[1] || 'no data';
    const time = stamp((from + share * (to - from)) * 1000);
    return `${to - from > 86400 ? time.slice(5, 10) + ' ' : ''}${time.slice(11, 16)}: ${text}`;
  };
  const tip = Object.assign(document.createElement('div'), { id: 'tip', hidden: true });
  document.body.append(tip);
  const point = (event) => {
    const plot = event.target.closest?.('[data-runs]');
    tip.hidden = !plot;
    if (!plot) return;
    tip.textContent = valueAt(plot, event.clientX);
    tip.style.left = Math.max(0, Math.min(event.clientX + 10, innerWidth - tip.offsetWidth - 4)) + 'px';
    tip.style.top = event.clientY - 34 + 'px';
  };
  addEventListener('pointermove', point);
  addEventListener('pointerdown', point);

  if (!document.querySelector('[id^=part-]')) return;
  if (!live) say('live', false);
  setInterval(watch, 1000);
  if (live && window.EventSource) listen(); else poll();
})();

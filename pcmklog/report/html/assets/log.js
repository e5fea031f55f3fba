/* The log of all nodes, filtered and shown a page at a time.  It has two views with the same columns: the recognised
   messages of the whole time (report/content/event_log.py), and all lines near the incidents (report/embedded_lines.py). */
"use strict";
(() => {
  const source = document.getElementById("events"), packed = document.getElementById("raw-lines");
  const section = document.getElementById("log"), body = document.getElementById("log-body");
  if (!source || !body) return;
  const PAGE = 100;
  const LEVELS = ["emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace"];
  const MARKS = [
    null, ["rare", "Logged seldom, on this node only, shortly before an incident"], ["trouble", "Another program reports an error or a failure"],
    ["activity", "A login, a command or a package change near an incident"],
  ];
  /* The fields, and their names in the address. */
  const FIELDS = { text: "q", node: "node", daemon: "program", file: "file", level: "level", at: "at" };
  const BOXES = { unusual: "unusual", proofs: "evidence", local: "as-logged" };
  const get = (name) => document.getElementById(`log-${name}`);
  const stamp = window.times.stamp, number = (count) => count.toLocaleString("en");
  const weigh = (level) => (LEVELS.includes(level) ? LEVELS.indexOf(level) : 6);
  const views = { events: readEvents(JSON.parse(source.textContent)) };
  let view = views.events, found = [], page = 0, here = null;

  function sumUp(steps, first) {
    const sums = new Float64Array(steps.length);
    steps.reduce((sum, step, row) => (sums[row] = sum + Number(step)), first);
    return sums;
  }

  function readEvents(data) {
    const columns = Object.entries(data.columns).map(([name, text]) => [name, Float64Array.from(text.split(" "), Number)]);
    const events = { ...data, ...Object.fromEntries(columns), name: "events" };
    return { ...events, at: sumUp(events.at, data.first), order: [...events.at.keys()], findingOf: (row) => data.proofs[row] };
  }

  async function readLines() {
    const letters = atob(packed.textContent), bytes = new Uint8Array(letters.length);
    for (let at = 0; at < bytes.length; at += 1) bytes[at] = letters.charCodeAt(at);
    const stream = new ReadableStream({ start(queue) { queue.enqueue(bytes); queue.close(); } });
    let json = "";
    const reader = stream.pipeThrough(new DecompressionStream("deflate")).pipeThrough(new TextDecoderStream()).getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) json += part.value;
    const data = JSON.parse(json), at = sumUp(data.at, 0), line = sumUp(data.line, 0), text = [...at.keys()];
    const evidence = data.files.map((file) => (Object.hasOwn(data.evidence, file) ? data.evidence[file] : {}));
    const order = text.slice().sort((one, other) => at[one] - at[other] || one - other);
    const lines = { ...data, name: "lines", rows: at.length, at, line, text, order, findingOf: (row) => evidence[data.file[row]][line[row]] };
    return { ...lines, copies: findCopies(lines) };
  }

  /* The rows that repeat a line of another file letter for letter; of equal rows, the most telling stays. */
  function findCopies(lines) {
    const copies = new Set(), seen = new Map();
    const rate = (row) => (lines.findingOf(row) === undefined ? lines.mark[row] : MARKS.length);
    let now = null;
    for (const row of lines.order) {
      if (lines.at[row] !== now) seen.clear();
      now = lines.at[row];
      const first = seen.get(lines.texts[row]);
      if (first === undefined) seen.set(lines.texts[row], row);
      else if (lines.file[first] !== lines.file[row] && lines.node[first] === lines.node[row]) {
        const isBetter = rate(row) > rate(first);
        copies.add(isBetter ? first : row);
        if (isBetter) seen.set(lines.texts[row], row);
      }
    }
    return copies;
  }

  function make(tag, words, kind) {
    const element = document.createElement(tag);
    if (words) element.textContent = words;
    if (kind) element.className = kind;
    return element;
  }

  /* Writes out what cannot be seen or turns the direction of writing, as `wording.escape_controls` does. */
  const tame = (text) => text.replace(/(?![\t\n])[\p{C}\p{Zl}\p{Zp}]/gu, (letter) => {
    const code = letter.codePointAt(0), [prefix, digits] = code <= 0xff ? ["x", 2] : code <= 0xffff ? ["u", 4] : ["U", 8];
    return `\\${prefix}${code.toString(16).padStart(digits, "0")}`;
  });
  const lasted = (seconds) => (!(seconds >= 0.1) ? " at once" : seconds < 120 ? ` in ${seconds.toFixed(seconds < 10 ? 1 : 0)} s` : ` in ${Math.round(seconds / 60)} min`);
  const isAsLogged = () => Boolean(view.shifts) && get("local").checked;

  function linkFinding(id) {
    const finding = id === undefined ? null : [...document.querySelectorAll("article[data-finding]")].find((one) => one.dataset.finding === id);
    if (!finding) return [];
    const link = make("a", `finding ${(finding.querySelector(".number") || finding).lastChild.textContent.trim()}`, "proven");
    link.href = `#${finding.id}`;
    return [" ", link];
  }

  /* A raw line is shown whole; its header, which takes the place of the columns Program and Level, is dimmed. */
  function drawText(row) {
    const words = make("span", "", "words"), text = tame(view.texts[view.text[row]]), program = view.daemons[view.daemon[row]];
    const begin = view.mark && program ? text.slice(0, 200).indexOf(program) : -1;
    const rest = begin > 0 && /^(?: *\[\d+\]:?|:)(?=\s)/u.exec(text.slice(begin + program.length));
    const end = rest ? begin + program.length + rest[0].length : 0;
    words.append(...(end ? [make("span", text.slice(0, end), "header")] : []), text.slice(end), ...linkFinding(view.findingOf(row)));
    const mark = view.mark && MARKS[view.mark[row]], times = view.times && view.times[row];
    if (mark) words.append(" ", Object.assign(make("span", mark[0], "flag"), { title: mark[1] }));
    if (times) words.append(" ", make("span", `${number(times)} times${lasted(view.lasting[row] / 1000)}`, "times"));
    return words;
  }

  function drawRow(row) {
    const level = view.levels[view.level[row]] || "", weight = weigh(level);
    const tr = make("tr", "", row === here ? "here" : view.findingOf(row) !== undefined ? "proof" : "");
    if (view.mark && view.mark[row]) tr.classList.add("unusual");
    const time = make("td", "", "t"), said = make("td", "", "said"), whole = make("div");
    const jump = make("button", isAsLogged() ? window.times.utc(view.at[row] + view.shifts[view.shift[row]]) : stamp(view.at[row]));
    Object.assign(jump, { type: "button", title: "Show the lines around this one" }).addEventListener("click", () => openAt(view.at[row], row));
    time.append(jump);
    const place = `${view.files[view.file[row]]}:${view.line[row]}`, slash = place.lastIndexOf("/") + 1, file = make("span", "", "file short");
    file.append(make("span", place.slice(0, slash), "folders"), place.slice(slash));
    whole.append(drawText(row), Object.assign(file, { title: place }));
    tr.dataset.level = weight <= 3 ? "error" : weight === 4 ? "warning" : "";
    said.append(whole);
    tr.append(time, make("td", view.nodes[view.node[row]] || "–"), make("td", view.daemons[view.daemon[row]]),
      make("td", level, `level ${tr.dataset.level}`), said);
    return tr;
  }

  function show() {
    const pages = Math.max(1, Math.ceil(found.length / PAGE));
    page = Math.min(Math.max(page, 0), pages - 1);
    get("rows").replaceChildren(...found.slice(page * PAGE, (page + 1) * PAGE).map(drawRow));
    get("table").hidden = !found.length;
    get("count").textContent = found.length ? `${number(found.length)} of ${number(view.rows - (view.copies && !get("file").value ? view.copies.size : 0))} rows` : "No matching lines in this view.";
    get("page").textContent = `page ${number(page + 1)} of ${number(pages)}`;
    get("clock").textContent = isAsLogged() ? "Time (as logged)" : `Time (${document.documentElement.dataset.zone})`;
    body.querySelectorAll("[data-page]").forEach((button) => {
      const early = ["first", "back"].includes(button.dataset.page);
      button.disabled = early ? page === 0 : page >= pages - 1;
    });
    const row = get("rows").querySelector(".here");
    get("table").scrollTop = row ? row.offsetTop - get("table").clientHeight / 2 : 0;
  }

  const searchWords = () => get("text").value.split(/\s+/u).filter(Boolean);

  /* The rows of a view that pass the filters, in the order of time. */
  function select(of) {
    const words = searchWords().map((word) => word.toLowerCase());
    if (words.length) of.lower ??= of.texts.map((text) => text.toLowerCase());
    const hasWords = words.length && of.lower.map((text) => words.every((word) => text.includes(word)));
    const named = ["node", "daemon", "file"].filter((name) => get(name).value).map((name) => [of[name], of[`${name}s`].indexOf(get(name).value)]);
    const least = get("level").value, isSevere = of.levels.map((level) => !least || weigh(level) <= weigh(least));
    const proofs = get("proofs").checked, unusual = of.mark && get("unusual").checked, copies = !get("file").value && of.copies;
    return of.order.filter((row) => (!hasWords || hasWords[of.text[row]]) && isSevere[of.level[row]] && named.every(([column, value]) => column[row] === value) &&
      !(proofs && of.findingOf(row) === undefined) && !(unusual && !of.mark[row]) && !(copies && copies.has(row)));
  }

  const otherView = () => Object.values(views).find((one) => one !== view);

  function filter(row) {
    found = select(view);
    const others = otherView() && searchWords().length ? select(otherView()).length : 0;
    get("other").hidden = !others;
    get("other").textContent = `${number(others)} among ${view.name === "lines" ? "the recognised messages of the whole time" : "all lines near incidents"}`;
    turnToMoment(row);
  }

  /* The moment in the field; NaN if it is empty or no time. */
  function readMoment() {
    const words = get("at").value.trim().replace(" ", "T");
    return words ? (/(?:Z|[+-]\d\d:?\d\d)$/u.test(words) ? Date.parse(words) : window.times.moment(words)) : NaN;
  }

  /* Turns to a row, else to the moment in the field, and marks it.  Unfiltered raw lines open at the first incident. */
  function turnToMoment(row) {
    const asked = readMoment(), isWhole = view.copies && found.length === view.rows - view.copies.size;
    const wanted = Number.isNaN(asked) && isWhole ? Date.parse(packed.dataset.begin) : asked;
    get("at").setAttribute("aria-invalid", String(Boolean(get("at").value.trim()) && Number.isNaN(asked)));
    [here, page] = [null, 0];
    if (!Number.isNaN(wanted) && found.length) {
      const first = found.includes(row) ? found.indexOf(row) : found.findIndex((one) => view.at[one] >= wanted);
      const place = first < 0 ? found.length - 1 : first;
      [here, page] = [found[place], Math.floor(place / PAGE)];
    }
    get("command").textContent = buildCommand();
    show();
  }

  /* The command that applies the same filters to the whole bundle: words are quoted for RE2, the filter language and the shell. */
  function buildCommand() {
    const forShell = (word) => (/^[\w@%+:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
    const forPattern = (word) => word.replace(/[\\^\]]/gu, "\\$&").replace(/[.*+?(){}|$[]/gu, "[$&]");
    const forFilter = (word) => `"${word.replace(/["\\]/gu, "\\$&")}"`;
    const conditions = searchWords().map((word) => `text ~ ${forFilter(forPattern(word))}`);
    if (get("file").value) conditions.push(`file = ${forFilter(get("file").value)}`);
    const around = conditions.length || Number.isNaN(readMoment()) ? "" : new Date(readMoment()).toISOString();
    const options = { node: get("node").value, daemon: get("daemon").value, "min-severity": get("level").value, around, where: conditions.join(" and ") };
    const bundle = section.dataset.bundle.replace(/^-/u, "./-");
    const given = Object.entries(options).filter(([, value]) => value).map(([name, value]) => `--${name} ${forShell(value)}`);
    return ["pcmklog lines", bundle ? forShell(bundle) : "BUNDLE", ...given].join(" ");
  }

  function remember() {
    window.address.write({
      view: views.lines && view !== views.lines ? view.name : "",
      ...Object.fromEntries(Object.entries(FIELDS).map(([field, name]) => [name, get(field).value])),
      ...Object.fromEntries(Object.entries(BOXES).map(([box, name]) => [name, get(box).checked ? "1" : ""])),
    });
  }

  function fillChoices(field, all, names, value) {
    const choices = [["", all], ...[...new Set([...names, value])].filter(Boolean).map((name) => [name, name])];
    get(field).replaceChildren(...choices.map(([name, words]) => Object.assign(make("option", words), { value: name })));
    get(field).value = value;
  }

  function switchTo(next, valueOf = (field) => get(field).value) {
    view = next;
    const sorted = (names) => names.slice().sort((one, other) => one.localeCompare(other, "en", { numeric: true }));
    Object.entries({ node: "all nodes", daemon: "all programs", file: "all files" }).forEach(([field, all]) => fillChoices(field, all, sorted(view[`${field}s`]), valueOf(field)));
    body.querySelectorAll("[data-view]").forEach((button) => button.setAttribute("aria-pressed", String(button.dataset.view === view.name)));
    body.querySelectorAll("[data-scope]").forEach((scope) => { scope.hidden = scope.dataset.scope !== view.name; });
    get("table").dataset.lines = view.name;
    get("unusual").parentElement.hidden = !view.mark;
    get("local").parentElement.hidden = !view.shifts;
  }

  function clear() {
    Object.keys(FIELDS).forEach((name) => { get(name).value = ""; });
    get("proofs").checked = get("unusual").checked = false;
  }

  /* Shows the log around a moment, with all lines if the page has them; `row` is one of the present view. */
  function openAt(moment, row) {
    const covered = views.lines && JSON.parse(packed.dataset.ranges).some(([since, until]) => since <= moment && moment <= until);
    const next = covered ? views.lines : views.events, same = next === view;
    clear();
    switchTo(next);
    get("at").value = stamp(moment);
    filter(same ? row : undefined);
    remember();
    window.report.goTo(section);
    get("rows").querySelector(".here")?.scrollIntoView({ block: "nearest" });
  }

  function connect() {
    const on = (element, event, does) => element.addEventListener(event, () => { does(); remember(); });
    const moves = { first: () => 0, back: () => page - 1, on: () => page + 1, last: () => Infinity };
    body.querySelectorAll("[data-page]").forEach((button) => on(button, "click", () => { page = moves[button.dataset.page](); show(); }));
    body.querySelectorAll("[data-view]").forEach((button) => on(button, "click", () => { switchTo(views[button.dataset.view]); filter(); }));
    on(get("other"), "click", () => { switchTo(otherView()); filter(); });
    on(get("clear"), "click", () => { clear(); filter(); });
    ["text", "node", "daemon", "file", "level", "proofs", "unusual"].forEach((name) => on(get(name), "input", filter));
    on(get("local"), "input", show);
    on(get("at"), "change", turnToMoment);
    document.querySelectorAll("[data-around]").forEach((button) => button.addEventListener("click", () => openAt(Date.parse(button.dataset.around))));
  }

  function start() {
    const asked = (field) => window.address.get(FIELDS[field]);
    fillChoices("level", "any level", ["notice", "warning", "error"], LEVELS.includes(asked("level")) ? asked("level") : "");
    ["text", "at"].forEach((field) => { get(field).value = asked(field); });
    Object.entries(BOXES).forEach(([box, name]) => { get(box).checked = Boolean(window.address.get(name)); });
    switchTo(window.address.get("view") === "events" ? views.events : views.lines || views.events, asked);
    get("views").hidden = !views.lines;
    body.hidden = false;
    connect();
    filter();
  }

  /* What the timeline shows of the events, each by itself. */
  window.report.marked = Object.entries(view.marks).map(([row, kind]) => ({
    at: view.at[row], until: view.at[row] + (view.lasting[row] || 0), times: view.times[row] || 1, node: view.nodes[view.node[row]], daemon: view.daemons[view.daemon[row]],
    title: view.kinds[kind], said: view.texts[view.text[row]], place: `${view.files[view.file[row]]}:${view.line[row]}`,
  }));
  const unpacked = !packed ? Promise.resolve() : readLines().then((lines) => { views.lines = lines; }, () => { get("unpacked").hidden = false; });
  window.report.logReady = unpacked.then(start);
})();

/* The editor of notes: picks lines as evidence, and saves a file for `analyze --notes`. */
"use strict";
(() => {
  const panel = document.getElementById("notes"), get = (name) => document.getElementById(`notes-${name}`);
  const { author, sections } = JSON.parse(panel.dataset.form);
  const LABELS = {
    summary: "Summary", cause: "Cause", evidence: "Evidence", rejected: "Rejected", now: "Now", fix: "Fix",
    prevention: "Prevent", actions: "Action", timeline: "Timeline", remarks: "Remark",
  };
  const HINTS = { evidence: 'FILE:LINE "quotation"', rejected: "Why pcmklog's cause is wrong", timeline: "14:20 the customer called" };
  const make = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const getSection = () => sections[get("about").selectedIndex];
  const showSection = () => Object.keys(LABELS).forEach((key) => { get(key).value = getSection()[key]; });

  /* The lines that are not empty; a fenced block counts as one. */
  const splitLines = (text) => text.match(/^ *(`{3,}|~{3,})[\w-]*\n[^]*?\n *\1 *$|^.*\S.*/gmu) ?? [];
  const isBlock = (line) => line.includes("\n");

  function formatValue(one) {
    if (typeof one === "string") return splitLines(one).map((line, at) => (at && !isBlock(line) ? `  ${line}` : line)).join("\n");
    return (one.source ? `${one.source} "${one.quote}" ${one.remark}` : `${one.at} ${one.text}`).trim();
  }

  /* Each line gets the label, so that none passes for a heading or another field; commands and indented prose continue. */
  function writeField(label, text) {
    const continues = (line) => !["Evidence", "Timeline"].includes(label) && /^\s*`[^`]+`\s*$|^ +(?!\w+(?: \w+)?[*_]* ?:)\p{L}/u.test(line);
    return splitLines(text).map((line, at) => {
      if (isBlock(line)) return at ? line : `${label}:\n${line}`;
      return `${at && continues(line) ? " " : `${label}:`} ${line.trim()}`;
    });
  }

  const writeNotes = () => [`Author: ${get("author").value}`, ...sections.flatMap((section, at) => {
    const lines = Object.entries(LABELS).flatMap(([key, label]) => writeField(label, section[key]));
    /* Without any heading, notes on the case would pass for notes on its only incident. */
    return at === 1 || (at && lines.length) ? ["", `## ${section.heading}`, ...lines] : lines;
  }), ""].join("\n");

  /* Timeline rows, leads and recognised messages are reworded, so they give no quotation. */
  function readQuotation(file) {
    const words = file.closest('[data-lines="lines"] .said, .quoted')?.querySelector(".words, code").cloneNode(true);
    words?.querySelectorAll(".proven, .flag, .times").forEach((added) => added.remove());
    return (words?.textContent ?? "").replace(/\\(?:x[\da-f]{2}|u[\da-f]{4}|U[\da-f]{8})/gu, "...").replace(/\s+/gu, " ").trim();
  }

  function citeLine(file) {
    const section = getSection(), quote = readQuotation(file), line = file.textContent + (quote && ` "${quote}"`);
    if (!section.evidence.split("\n").includes(line)) section.evidence = `${section.evidence.trim()}\n${line}`.trim();
    showSection();
    get("status").textContent = `Cited ${file.textContent} under ${section.title}`;
  }

  function addButtons() {
    for (const file of panel.hidden ? [] : document.querySelectorAll(":is(.quoted, .leads, .course, #log-rows) .file")) {
      if (!/:\d+$/u.test(file.textContent) || file.nextElementSibling?.matches(".cite")) continue;
      file.after(make("button", { type: "button", className: "cite", textContent: "Cite", ariaLabel: `Cite ${file.textContent}`, onclick: () => citeLine(file) }));
    }
  }

  function toggleEditor() {
    panel.hidden = !document.body.classList.toggle("noting");
    get("open").setAttribute("aria-expanded", String(!panel.hidden));
    addButtons();
    get(panel.hidden ? "open" : "about").focus();
    window.dispatchEvent(new Event("resize"));
  }

  for (const [key, label] of Object.entries(LABELS)) {
    sections.forEach((section) => { section[key] = [section.notes?.[key] ?? []].flat().map(formatValue).join("\n"); });
    const field = make("textarea", { id: `notes-${key}`, spellcheck: false, placeholder: HINTS[key] ?? "", oninput: () => { getSection()[key] = field.value; } });
    panel.appendChild(make("label", { textContent: label })).append(field);
  }
  get("author").value = author;
  get("about").append(...sections.map((section, at) => make("option", { textContent: section.title, selected: at === 1 })));
  showSection();
  let saved = writeNotes();
  get("about").onchange = showSection;
  get("open").onclick = get("close").onclick = toggleEditor;
  get("save").onclick = () => {
    saved = writeNotes();
    make("a", { download: "notes.md", href: URL.createObjectURL(new Blob([saved], { type: "text/markdown" })) }).click();
    get("status").textContent = "Next, run: pcmklog analyze BUNDLE --notes notes.md";
  };
  panel.addEventListener("keydown", (event) => { if (event.key === "Escape") toggleEditor(); });
  window.addEventListener("beforeunload", (event) => { if (writeNotes() !== saved) event.preventDefault(); });
  document.querySelectorAll("#log-rows").forEach((rows) => new MutationObserver(addButtons).observe(rows, { childList: true }));
  get("open").hidden = false;
})();

/* What the page can do besides its drawing: open what a link leads to, copy findings, print what was opened. */
// @ts-nocheck
import { revealInStory } from "./story.js";

export function connectSections() {
  const all = (selector, root = document) => [...root.querySelectorAll(selector)];

  /* Opens everything that an element is folded into, and its proof. */
  function unfold(element) {
    for (let parent = element; parent; parent = parent.parentElement) {
      if (parent.matches("details")) parent.open = true;
      parent.classList.remove("unasked");
    }
    if (element.matches("article")) all("details.evidence", element).forEach((details) => { details.open = true; });
  }

  function goTo(element) {
    unfold(element);
    all(".hit").forEach((other) => other.classList.remove("hit"));
    element.classList.add("hit");
    element.scrollIntoView({ block: "start" });
    (element.matches("details") ? element.querySelector("summary") : element).focus({ preventScroll: true });
  }

  /* The finding with this id of the report. */
  function reveal(id) {
    const finding = all("article[data-finding]").find((one) => one.dataset.finding === String(id));
    if (finding) goTo(finding);
  }

  function target() {
    const element = location.hash && document.getElementById(location.hash.slice(1));
    if (!element || element.closest("#pane")) return;
    revealInStory(element);
    if (element.matches("article.finding, details")) return goTo(element);
    unfold(element);
    (element.closest(".part") || element).scrollIntoView({ block: "start" });
  }

  /* Copies text; where the browser has no clipboard for files, it is shown selected, ready to be copied by hand. */
  async function copy(words, button) {
    const label = button.textContent;
    try {
      await navigator.clipboard.writeText(words);
      button.textContent = "Copied";
    } catch {
      byHand(words);
    }
    setTimeout(() => { button.textContent = label; }, 1500);
  }

  function byHand(words) {
    const area = dialog.querySelector("textarea");
    area.value = words;
    dialog.showModal();
    area.focus();
    area.select();
  }

  const text = (root, selector) => all(selector, root).map((one) => one.textContent.replace(/\s+/gu, " ").trim()).join("\n");

  /* The paragraphs and lists of a part, code in back quotes where it is wanted. */
  function prose(root, selector, quote) {
    const part = root.querySelector(`:scope > ${selector}`);
    if (!part) return "";
    const whole = part.cloneNode(true);
    all("h4, summary", whole).forEach((head) => head.remove());
    all(".copy", whole).forEach((button) => button.remove());
    if (quote) all("code", whole).forEach((code) => { code.textContent = `\`${code.textContent}\``; });
    const said = (one) => one.textContent.replace(/\s+/gu, " ").trim();
    return all("p, li, .command", whole).map((one) => {
      if (one.matches(".command")) return `${!one.closest("li") ? "" : quote ? "\n   " : "   "}${said(one)}`;
      const words = one.cloneNode(true), list = one.closest("ol");
      all(".command", words).forEach((command) => command.remove());
      if (!one.matches("li")) return said(words);
      return `${list ? `${[...list.children].indexOf(one) + 1}.` : "-"} ${said(words)}`;
    }).join("\n");
  }

  function proofs(root) {
    return all(":scope > .evidence .excerpt", root).map((excerpt) => ({
      file: text(excerpt, ".file"),
      lines: all(".l", excerpt).map((one) => {
        const no = one.querySelector(".no").textContent;
        return `${one.matches(".proof") ? ">" : " "} ${no.padStart(6)}  ${one.querySelector(".tx").textContent}`;
      }),
    }));
  }

  function taken(finding, how) {
    const address = `${location.href.split("#")[0]}#${finding.id}`;
    if (how === "link") return address;
    const markdown = how === "markdown";
    const head = ["severity", "code", "where"].map((name) => text(finding, `header .line .${{ severity: "badge" }[name] || name}`)).join(" ");
    const title = text(finding, "header h3"), when = text(finding, "header .when").replace(/ · show on the timeline$/u, "");
    const why = prose(finding, ".why", markdown), advice = prose(finding, ".advice", markdown), against = prose(finding, ".against", markdown);
    const evidence = proofs(finding).map(({ file, lines }) => {
      const inside = lines.join("\n");
      const fence = "`".repeat(Math.max(3, ...[...inside.matchAll(/`+/gu)].map((run) => run[0].length + 1)));
      return markdown ? `\`${file}\`\n\n${fence}text\n${inside}\n${fence}` : `${file}\n${inside}`;
    });
    const parts = markdown
      ? [`### ${title}`, `**${head}** · ${when}`, why, advice && `**Recommended actions**\n\n${advice}`, against, ...evidence, `Finding \`${finding.id}\``]
      : [title, `${head}, ${when}`, why, advice && `Recommended actions:\n${advice}`, against, ...evidence, `Finding ${finding.id}`];
    return `${parts.filter(Boolean).join("\n\n")}\n`;
  }

  const dialog = document.getElementById("by-hand");
  dialog.querySelector("button").addEventListener("click", () => dialog.close());
  all(".does").forEach((tools) => { tools.hidden = false; });
  all("[data-take]").forEach((button) => button.addEventListener("click", () => copy(taken(button.closest("article"), button.dataset.take), button)));
  all("[data-copy]").forEach((button) => {
    button.hidden = false;
    button.addEventListener("click", () => copy(button.parentElement.querySelector("code").textContent, button));
  });

  /* Paths by their last part: the button of the bar shows them whole. */
  const paths = document.getElementById("paths");
  paths.hidden = false;
  paths.addEventListener("click", () => paths.setAttribute("aria-pressed", String(document.body.classList.toggle("paths"))));

  /* The ticked startups and shutdowns stand side by side, with the steps that any of them has. */
  for (const table of all("#sequences .beside")) {
    const hideEmptyRows = () => all("tbody tr", table).forEach((row) => { row.hidden = !row.querySelector("td:not([hidden], .quiet)"); });
    const heads = new Map(all("[data-sequence]", table).map((head) => [head.dataset.sequence, head]));
    for (const box of all(".sequence-list input").filter(({ value }) => heads.has(value))) {
      const head = heads.get(box.value);
      box.checked = !head.hidden;
      box.hidden = document.getElementById("sequence-choice").hidden = false;
      box.addEventListener("change", () => {
        for (const row of table.rows) row.cells[head.cellIndex].hidden = !box.checked;
        hideEmptyRows();
      });
    }
    hideEmptyRows();
  }

  /* A part that is open from the start prints only once the reader has used it. */
  for (const name of ["click", "input"]) document.addEventListener(name, ({ target: spot }) => spot.closest(".part")?.classList.remove("unasked"));
  /* A link to where the address points already changes no hash. */
  document.addEventListener("click", ({ target: spot, defaultPrevented }) => { if (!defaultPrevented && spot.closest("a")?.hash === location.hash) target(); });
  addEventListener("hashchange", target);
  target();
  return { reveal, goTo };
}

// The viewer: the verdict of a trace, and the controls that select the step which all panes show.

const viewer = {
  sheet: null, // as viewer_data.py writes it
  step: 0,
  keys: { ArrowLeft: "previous", k: "previous", ArrowRight: "next", j: "next", Home: "first", End: "last", p: "earlier", n: "later" },

  // The page sets this. It gets a function from the selected step to the step that the reader wants.
  select: null,

  get last() { return this.sheet.steps.length - 1; },

  open(sheet, figure, step) {
    this.sheet = sheet;
    this.step = 0;
    values.table = sheet.values;
    this.showVerdict(sheet);
    diagram.open(figure);
    following.update();
    $("slider").max = this.last;
    this.show(step);
  },

  showVerdict({ kind, is_induction, title, check, expected, model, why, violated, notable, link }) {
    $("title").textContent = $("title").title = expected ? `${title}, as expected` : title;
    $("model").textContent = $("model").title = check && !model.startsWith(`${check} `) ? `${check}: ${model}` : model;
    $("reason").textContent = why.find(([label]) => label !== "expected")?.[1] ?? "";
    $("verdict").className = "red";
    if (is_induction) $("verdict").className = "yellow";
    if (expected) $("verdict").className = "green";
    if (kind === "run") $("verdict").className = "grey";
    $("why").replaceChildren(...why.flatMap(([label, text]) => [element("span", "label", label), Object.assign(element("span", label ? "" : "detail", text), { title: text })]));
    $("violated").textContent = violated.join("\n");
    $("whole").hidden = violated.length < 2;
    const links = notable.map(([number, caption]) =>
      Object.assign(button("", `${number}: ${caption}`, () => this.select(() => number)), { title: caption }));
    $("notable").replaceChildren(...(links.length ? [element("span", "label", "look at"), element("div", "", ...links)] : []));
    $("explanation").classList.toggle("blank", !why.length && !links.length && !link && $("whole").hidden);
  },

  show(number) {
    this.step = Math.max(0, Math.min(this.last, Math.trunc(number) || 0));
    $("slider").value = this.step;
    for (const name of ["first", "previous"]) setEnabled($(name), this.step > 0);
    for (const name of ["next", "last"]) setEnabled($(name), this.step < this.last);
    stepPane.show(this.sheet, this.step);
    statePane.show(this.sheet.steps[this.step]);
    statePane.reveal();
    following.mark(this.step);
    diagram.show(this.step);
  },
};

$("first").onclick = () => viewer.select(() => 0);
$("previous").onclick = () => viewer.select((step) => step - 1);
$("next").onclick = () => viewer.select((step) => step + 1);
$("last").onclick = () => viewer.select(() => Infinity);
$("slider").oninput = ({ target: { valueAsNumber } }) => viewer.select(() => valueAsNumber);
$("changed").onchange = () => viewer.sheet && statePane.show(viewer.sheet.steps[viewer.step]);

document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || $("viewer").hidden) return;
  if (event.target.matches("input:not([type=checkbox], [type=range]), select")) {
    if (event.key === "Escape") event.target.blur();
    return;
  }
  if (event.key === "/") $("filter").focus();
  else if (Object.hasOwn(viewer.keys, event.key)) $(viewer.keys[event.key])?.click();
  else return;
  event.preventDefault();
});

// No step can be selected on paper, so it gets them all.
addEventListener("beforeprint", () => {
  const describe = ({ said, notes }, number) => [`${number}  ${said}`, ...notes.map((note) => `     ${note}`)].join("\n");
  $("printed").textContent = viewer.sheet?.steps.map(describe).join("\n") ?? "";
});

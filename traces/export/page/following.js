// Follows a field through the trace: lists the steps that change it, and jumps between them.

const following = {
  chosen: "", // the label of the field that was clicked
  filter: null, // the test of a field against the text in the search box
  steps: null, // the numbers of the steps that match

  link(caption, label) {
    const link = button("name", caption, () => {
      this.chosen = this.chosen === label ? "" : label;
      this.update();
      statePane.markChosen();
    });
    link.dataset.label = label;
    link.title = `List the steps that change ${label}`;
    return link;
  },

  // `term` means the fields of that name. Only if there is none does it mean `log[0].term`, and then `last_term`.
  readFilter(steps) {
    const text = $("filter").value.trim().toLowerCase();
    if (!text) return null;
    const hasName = ({ label }) => `.${label.toLowerCase()}`.endsWith(`.${text}`);
    const tests = [
      (place) => place.path.length === 2 && hasName(place),
      hasName,
      ({ label }) => label.toLowerCase().includes(text),
    ];
    return tests.find((test) => steps.some(({ state }) => values.find(state, test).length)) ?? null;
  },

  listChanging(steps, test) {
    const seen = steps.map(({ state }) => JSON.stringify(values.find(state, test).map(({ label, value }) => [label, value])));
    return [...seen.keys()].filter((number) => number > 0 && seen[number] !== seen[number - 1]);
  },

  listMentioning(steps, text) {
    const mentions = ({ said, events }) => [said, ...events].join(" ").toLowerCase().includes(text.toLowerCase());
    return [...steps.keys()].filter((number) => mentions(steps[number]));
  },

  update() {
    const { steps } = viewer.sheet;
    const text = $("filter").value.trim();
    this.filter = this.readFilter(steps);
    const test = this.chosen ? ({ label }) => label === this.chosen : this.filter;
    let caption = "Click a field to list the steps that change it";
    this.steps = null;
    if (test) {
      this.steps = this.listChanging(steps, test);
      caption = `${this.chosen || text} ${this.steps.length ? "changes in" : "never changes"}`;
    } else if (text) {
      this.steps = this.listMentioning(steps, text);
      caption = `${text} ${this.steps.length ? "occurs in" : "occurs in no step"}`;
    }
    $("followed").textContent = $("followed").title = caption;
    $("matches").replaceChildren(...(this.steps ?? []).map((number) => button("", String(number), () => viewer.select(() => number))));
    this.mark(viewer.step);
    diagram.dim();
  },

  earlier(step) { return this.steps?.findLast((number) => number < step) ?? step; },

  later(step) { return this.steps?.find((number) => number > step) ?? step; },

  mark(step) {
    setEnabled($("earlier"), this.earlier(step) !== step);
    setEnabled($("later"), this.later(step) !== step);
    for (const match of $("matches").children) {
      match.setAttribute("aria-current", match.textContent === String(step));
      if (match.textContent === String(step) && !$("matches").matches(":hover")) reveal($("matches"), match, 0);
    }
  },
};

$("earlier").onclick = () => viewer.select((step) => following.earlier(step));
$("later").onclick = () => viewer.select((step) => following.later(step));

$("filter").oninput = () => {
  if (!viewer.sheet) return;
  following.chosen = "";
  following.update();
  statePane.show(viewer.sheet.steps[viewer.step]);
};

$("filter").onkeydown = (event) => {
  if (event.key !== "Enter") return;
  viewer.select((step) => following.steps?.find((number) => number > step) ?? following.steps?.[0] ?? step);
};

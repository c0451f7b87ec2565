// The selected step: its effects, the tests that it passed, and its source.

const stepPane = {
  show(sheet, number) {
    const step = sheet.steps[number];
    $("step").replaceChildren(element("span", "count", `Step ${number} of ${sheet.steps.length - 1}: `), step.said);
    const effects = [...this.changeRows(step), ...step.events.map((event) => element("div", "event", event))];
    if (!effects.length) effects.push(element("p", "empty", number ? "Changes no field." : "The run starts here."));
    const tests = step.tests.map((line) => element("div", line.startsWith(" ") ? "test detail" : "test", line));
    $("effects").replaceChildren(...effects, ...(tests.length ? [element("div", "tests", ...tests)] : []));
    const sources = step.sources.map(({ excerpt, ran }) => this.excerpt(sheet.excerpts[excerpt], ran));
    $("source").replaceChildren(...(sources.length ? sources : [element("p", "empty", "This step runs no code of the model.")]));
    $("effects").scrollTop = $("source").scrollTop = 0;
    const ran = $("source").querySelector(".excerpt")?.querySelectorAll(".ran") ?? [];
    if (ran.length) for (const line of [ran[ran.length - 1], ran[0]]) reveal($("source"), line.firstChild, 4, 24);
  },

  // The heading has the message that a step receives, and its events those that it sends.
  changeRows({ state, changes }) {
    return changes.filter(([path]) => path[0] !== "network").map(([path, old, now]) => {
      const { label } = values.locate(state, path);
      const line = element("div", "line", following.link(label, label), element("span", "value", ...showChange(old, now)));
      return element("div", `item ${changeClass(old, now)}`, line);
    });
  },

  excerpt({ title, file, first, lines }, ran) {
    const rows = lines.map((text, offset) => {
      const number = first + offset;
      return element("div", ran.includes(number) ? "ran" : "", element("span", "number", String(number)), text);
    });
    const heading = element("h2", "", title, " ", element("span", "", `${file}:${first}`));
    return element("div", "excerpt", heading, element("div", "code", ...rows));
  },
};

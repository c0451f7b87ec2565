// The state after a step, as a tree that folds. It marks the items that the step changed.

const MAX_INLINE = 40; // the characters of a value that needs no fold

const statePane = {
  changes: [],
  folds: new Map(), // whether the reader has opened or closed a label

  show({ state, changes }) {
    this.changes = changes;
    const matches = following.filter && values.find(state, following.filter);
    const panes = { watched: [], state: [] };
    for (const owner of values.children(values.root(state))) {
      const own = matches?.filter((place) => place.path[0] === owner.name);
      const rows = own ? own.map((place) => this.matchingRow(owner, place)) : this.rows(owner);
      const shown = rows.filter((row) => !$("changed").checked || row.matches(".changed, .added, .removed, .has-changes"));
      if (!shown.length) continue;
      // Watched expressions stay in view while the fields scroll.
      if (owner.name === "watched") panes.watched.push(...shown);
      else panes.state.push(element("div", "owner", element("h3", "", owner.name), ...shown));
    }
    const hadFocus = $("state").contains(document.activeElement);
    $("watched").replaceChildren(...panes.watched);
    $("state").replaceChildren(...panes.state);
    if (!panes.state.length) $("state").append(element("p", "empty", "No field to show."));
    if (hadFocus) $("state").focus({ preventScroll: true });
    this.markChosen();
  },

  // Bring the chosen field into view, or else the first change and as many others as fit.
  reveal() {
    const chosen = [...$("state").querySelectorAll(".followed")];
    const marked = chosen.length ? chosen : [...$("state").querySelectorAll(":is(.changed, .added, .removed) > .line")];
    if (!marked.length) return;
    const field = marked[0].closest(".owner > .item").firstChild;
    for (const line of [marked.at(-1), field, marked[0]]) reveal($("state"), line, 4, 20);
  },

  markChosen() {
    for (const name of $("viewer").querySelectorAll("button.name")) {
      name.setAttribute("aria-pressed", name.dataset.label === following.chosen);
      name.parentElement.classList.toggle("followed", name.dataset.label === following.chosen);
    }
  },

  changesInside(place) {
    return this.changes.filter(([path]) => place.path.every((key, depth) => key === path[depth]));
  },

  // The rows of a value's items. One that the step removed stays in sight, near its old position.
  rows(parent) {
    const rows = values.children(parent).map((place) => this.row(place));
    for (const [path, old, now] of this.changesInside(parent)) {
      if (now !== null || path.length !== parent.path.length + 1) continue;
      const place = values.child(parent, path.at(-1), old);
      const position = ["list", "set"].includes(values.table[parent.value].kind) ? Number(path.at(-1)) : rows.length;
      rows.splice(position, 0, element("div", "item removed", this.line({ ...place, isInSet: true }, showChange(old, null))));
    }
    return rows;
  },

  matchingRow(owner, place) {
    return this.row({ ...place, name: place.label.slice(owner.label ? owner.label.length + 1 : 0) });
  },

  row(place) {
    // The key of a removed item is its old position, which another item may have now.
    const inside = this.changesInside(place).filter(([path, , now]) => now !== null || path.length > place.path.length);
    const own = inside.find(([path]) => path.length === place.path.length);
    if (own) return element("div", `item ${changeClass(own[1], own[2])}`, this.line(place, showChange(own[1], own[2])));
    const text = values.text(place.value);
    const isPlain = !values.items(place.value).length || text.length <= MAX_INLINE;
    if (isPlain && !inside.length) return element("div", "item", this.line(place, [text]));
    return this.foldingRow(place, text, inside.length > 0);
  },

  foldingRow(place, text, hasChanges) {
    const line = this.line(place, [text]);
    const content = element("div", "content");
    const row = element("div", hasChanges ? "item folding has-changes" : "item folding", line, content);
    const key = place.isInSet ? text : place.label;
    const toggle = button("fold", "", () => {
      this.folds.set(key, !row.matches(".open"));
      fold(this.folds.get(key));
      this.markChosen();
    });
    const fold = (isOpen) => {
      row.classList.toggle("open", isOpen);
      toggle.setAttribute("aria-expanded", isOpen);
      line.lastChild.textContent = isOpen ? this.outline(place.value) : text;
      content.replaceChildren(...(isOpen ? this.rows(place) : []));
    };
    toggle.setAttribute("aria-label", `Items of ${key}`);
    line.prepend(toggle);
    fold(this.folds.get(key) ?? hasChanges);
    return row;
  },

  outline(number) {
    const { kind, start, end, items } = values.table[number];
    if (kind === "record") return `${start}…${end}`;
    return items.length === 1 ? "1 item" : `${items.length} items`;
  },

  line(place, content) {
    const value = element("span", "value", ...content);
    if (!place.name) return element("div", "line", value);
    if (place.isInSet) return element("div", "line", element("span", "name", place.name), value);
    return element("div", "line", following.link(place.name, place.label), value);
  },
};

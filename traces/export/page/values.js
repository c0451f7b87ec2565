// The table of values that values.py writes. A value is a number in it, and a state is a record of owners.

// The fields of these owners are named alone. Those of a process are named as in `servers[0].role`.
const UNNAMED_OWNERS = ["watched", "shared", "network", "faults"];

const values = {
  table: [],

  // The keys and values inside a value. A plain one has none.
  items(number) { return this.table[number].items ?? []; },

  text(number) {
    const value = this.table[number];
    if (typeof value === "string") return value;
    const separator = { record: "=", map: ": " }[value.kind];
    const parts = value.items.map(([key, item]) => (separator ? key + separator : "") + this.text(item));
    return value.start + parts.join(", ") + value.end;
  },

  // A place is a value with the `path` of keys that leads to it, its `name` in its parent, and its whole `label`.
  root(state) { return { value: state, path: [], name: "", label: "" }; },

  child(parent, key, value) {
    const path = [...parent.path, key];
    if (path.length === 1) return { value, path, name: key, label: UNNAMED_OWNERS.includes(key) ? "" : key };
    switch (this.table[parent.value].kind) {
      case "record": return { value, path, name: key, label: parent.label ? `${parent.label}.${key}` : key };
      case "set": return { value, path, name: "", label: parent.label, isInSet: true };
      default: return { value, path, name: `[${key}]`, label: `${parent.label}[${key}]` };
    }
  },

  // The members of a set have no lasting position, so nothing inside one can be followed through a trace.
  children(parent) {
    return this.items(parent.value).map(([key, value]) => ({ isInSet: parent.isInSet, ...this.child(parent, key, value) }));
  },

  locate(state, path) {
    return path.reduce(
      (parent, key) => this.child(parent, key, this.items(parent.value).find(([other]) => other === key)?.[1]),
      this.root(state),
    );
  },

  // The outermost fields and items of a state that pass a test.
  find(state, test) {
    const search = (place) => {
      if (place.isInSet) return [];
      return place.path.length > 1 && test(place) ? [place] : this.children(place).flatMap(search);
    };
    return search(this.root(state));
  },
};

// The old and the new value of a change, of which one may be missing.
function showChange(old, now) {
  const parts = [];
  if (old !== null) parts.push(element("del", "", values.text(old)));
  if (old !== null && now !== null) parts.push(" → ");
  if (now !== null) parts.push(element("ins", "", values.text(now)));
  return parts;
}

function changeClass(old, now) {
  if (old === null) return "added";
  return now === null ? "removed" : "changed";
}

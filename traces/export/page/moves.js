// What can be done at the selected step of a walk: its enabled and disabled steps, its properties, and the buttons.

function showInspection({ choices, starts, refusals, verdicts, remarks }, here) {
  const hadFocus = $("enabled").contains(document.activeElement);
  const prunedLast = choices.toSorted((one, other) => Boolean(one.cut) - Boolean(other.cut));
  $("choices").replaceChildren(...prunedLast.map((choice) => showChoice(choice, here)));
  $("starts").replaceChildren(...starts.map((start) => showMove(start, [], () => walk.go([start.number]))));
  $("other-starts").hidden = !starts.length;
  $("remarks").textContent = remarks.join(" ");
  $("refusals").replaceChildren(...refusals.map(showRefusal));
  $("verdicts").replaceChildren(...verdicts.map(showVerdict));
  $("verdicts-about").textContent = [...Map.groupBy(verdicts, nameStatus)].map(([status, group]) => `${group.length} ${status}`).join(", ");
  for (const name of ["random", "message"]) if ($(name)) setEnabled($(name), choices.some(({ cut }) => !cut));
  if (hadFocus) $("enabled").focus({ preventScroll: true }); // the button that was pressed is gone
}

function showMove({ said, cut, fails }, notes, task) {
  let effect = notes.join("; ").replace(/ {2,}/g, " ");
  if (cut) effect = `pruned by the bound ${cut}; raise it with -p`;
  const move = button("move", element("b", "", said), () => cut || walk.enqueue(task));
  move.append(element("span", fails ? "fails" : "", fails || effect));
  move.title = fails || notes.join("\n");
  setEnabled(move, !cut);
  return element("li", "", move);
}

function showChoice(choice, listedAt) {
  return showMove(choice, choice.notes.length ? choice.notes : ["changes nothing"], async () => {
    // After a quick second click, the list is that of an earlier state, where the step may have had another number.
    const isCurrent = listedAt.join() === walk.here.join();
    const current = isCurrent ? choice : (await walk.inspection).choices.find(({ said, cut }) => said === choice.said && !cut);
    if (!current) throw new Error(`${choice.said} is no longer enabled. Choose another step.`);
    await walk.advance([...walk.here, current.number]);
  });
}

function showRefusal({ what, who, why, places }) {
  const by = who.length ? ` by ${who.join(", ")}` : "";
  return element("li", "", element("strong", "", what.join(", ")), by, element("pre", "", why.join("\n")), element("p", "", places.join(", ")));
}

const nameStatus = ({ says }) => says === "nothing to say yet" ? "vacuous" : says;

function showVerdict(verdict) {
  const heading = element("strong", "", `${verdict.name}: ${nameStatus(verdict)}`);
  return element("li", nameStatus(verdict), heading, element("p", "", verdict.about), element("pre", "", verdict.why.join("\n")));
}

const restart = () => walk.enqueue(() => walk.go(walk.numbers.slice(0, 1)));
$("again").onclick = $("start-over").onclick = restart;

$("back").onclick = () => walk.enqueue(() => viewer.step && walk.go(walk.here.slice(0, -1)));

$("random").onclick = () => walk.enqueue(async () => {
  const possible = (await walk.inspection).choices.filter(({ cut }) => !cut);
  if (possible.length) await walk.advance([...walk.here, possible[Math.floor(Math.random() * possible.length)].number]);
});

$("message")?.addEventListener("click", () => walk.enqueue(async () => {
  const answer = await ask("message", { walk: walk.here.join(".") });
  await walk.advance(answer.walk.split("."));
}));

Object.assign(viewer.keys, { b: "back", r: "random", m: "message" });
tabs.prefer("enabled");
walk.followAddress();

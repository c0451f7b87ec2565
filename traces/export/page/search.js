// Searches from the selected step. The server runs one for as long as the page waits for its answer.

let searching = new AbortController();

function showSearch(text, ...others) {
  $("found").textContent = text;
  $("outcome").replaceChildren($("found"), ...others);
}

// A search takes up to a minute, so only its start and its result are in the queue of the walk.
async function search(query) {
  searching.abort();
  const own = searching = new AbortController();
  const { version } = walk;
  $("rerun").parentElement.hidden = true;
  showSearch("searching (up to one minute)", Object.assign(button("", "Stop", () => own.abort()), { id: "stop" }));
  let answer;
  try {
    answer = await ask("search", { walk: walk.here.join("."), ...query }, own.signal);
  } catch (error) {
    if (searching === own) showSearch(error.name === "AbortError" ? "stopped" : "the search failed");
    showProblem(error);
    return;
  }
  walk.enqueue(async () => {
    if (searching !== own) return;
    $("rerun").textContent = answer.command;
    $("rerun").parentElement.hidden = false;
    const open = () => walk.go(answer.walk.split("."));
    if (answer.walk && version !== walk.version) {
      showSearch(`${answer.said}\nYou have moved on since this search began.`, button("", "Open its walk", () => walk.enqueue(open)));
      return;
    }
    showSearch(answer.said);
    if (answer.walk) await open();
  });
}

for (const form of document.forms) {
  form.onsubmit = (event) => {
    event.preventDefault();
    const query = Object.fromEntries(new FormData(form));
    walk.enqueue(() => { search(query); });
  };
}

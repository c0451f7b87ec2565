// Requests to the explorer's server, and the banner that shows an error with a way on.

const { command } = JSON.parse($("explorer").textContent);

class ServerGone extends Error {}

async function ask(route, query, signal) {
  const response = await fetch(`${route}?${new URLSearchParams(query)}`, { signal }).catch((error) => {
    throw error.name === "AbortError" ? error : new ServerGone("The explorer does not answer. To continue this walk, run:");
  });
  if (response.status === 403) {
    throw new ServerGone("The explorer was restarted, and has a new address. Open that one or, to continue this walk, run:");
  }
  const answer = await response.json();
  if (answer.error) throw new Error(answer.error);
  return answer;
}

const walkCommand = (numbers) => `${command} --walk ${numbers.join(".")}`;

function showProblem(error) {
  if (error.name === "AbortError") return; // a newer request has taken its place
  $("said").textContent = error.message;
  $("resume").textContent = walk.numbers.length ? walkCommand(walk.numbers) : command;
  $("resume").parentElement.hidden = !(error instanceof ServerGone);
  $("problem").hidden = false;
}

$("dismiss").onclick = () => { $("problem").hidden = true; };

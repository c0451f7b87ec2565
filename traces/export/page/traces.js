// A page that contains its traces. The address says whether it shows the summary or a step of a trace.

const traces = JSON.parse($("traces").textContent);
let shownTrace = 0;
let summaryScroll = 0;

function showAddress() {
  const address = new URLSearchParams(location.hash.slice(1));
  const isSummary = Boolean($("summary")) && !address.has("trace") && !address.has("step");
  if ($("viewer").hidden) summaryScroll = scrollY;
  $("viewer").hidden = isSummary;
  if ($("summary")) $("summary").hidden = !isSummary;
  if (isSummary) {
    if (viewer.sheet) $("summary").querySelector(`a[href="#trace=${shownTrace}"]`)?.focus({ preventScroll: true });
    scrollTo(0, summaryScroll);
    return;
  }
  const number = Number(address.get("trace"));
  shownTrace = traces[number] ? number : 0;
  const sheet = traces[shownTrace];
  const usualStep = sheet.kind === "run" ? 0 : sheet.steps.length - 1;
  if (sheet !== viewer.sheet) tabs.prefer(sheet.kind === "stuck" ? "explanation" : "stage");
  $("command").textContent = sheet.command;
  $("link").hidden = !sheet.link;
  if (sheet.link) Object.assign($("link"), { textContent: sheet.link[0], href: `#trace=${sheet.link[1]}` });
  const figure = document.importNode($("figures").content.children[shownTrace], true);
  viewer.open(sheet, figure, address.has("step") ? Number(address.get("step")) : usualStep);
}

viewer.select = (choose) => {
  viewer.show(choose(viewer.step));
  history.replaceState(null, "", $("summary") || shownTrace ? `#trace=${shownTrace}&step=${viewer.step}` : `#step=${viewer.step}`);
};

$("download").onclick = async () => {
  const { file, packed } = traces[shownTrace];
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const text = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  const link = element("a");
  link.href = URL.createObjectURL(await new Response(text).blob());
  link.download = file;
  link.click();
  URL.revokeObjectURL(link.href);
};

addEventListener("hashchange", showAddress);
showAddress();

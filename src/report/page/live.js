// Keeps a page up to date until the finished report is there, and says so if drill does not answer.
const everyMs = 1000;
const answersWithinMs = 5000;
const banner = document.querySelector('[data-disconnected]');
let updatedAt = new Date();

setTimeout(keepFresh, everyMs);

async function keepFresh() {
  // While the tab is hidden nobody looks, and drill needs the processor.
  if (!document.hidden) await refresh().catch(markAsOld);
  setTimeout(keepFresh, everyMs);
}

async function refresh() {
  const page = new DOMParser().parseFromString(await askDrill(), 'text/html');
  const main = page.querySelector('main[data-live]');
  // The finished report has a script of its own.
  if (main === null) return location.reload();
  document.title = page.title;
  patch(document.querySelector('main'), main);
  banner.textContent = '';
  updatedAt = new Date();
}

/** Returns drill's answer to a request for this address, or throws with a sentence for the reader. */
async function askDrill(request = {}) {
  const signal = AbortSignal.timeout(answersWithinMs);
  const { ok, text } = await fetch(location.href, { ...request, signal })
    .then(async (response) => ({ ok: response.ok, text: await response.text() }))
    .catch(() => ({ ok: false, text: 'No connection to drill.' }));
  if (!ok) throw new Error(text);
  return text;
}

/** The next update restores all that this changes. */
function markAsOld({ message }) {
  const text = `${message} This page was last updated at ${updatedAt.toLocaleTimeString()}.`;
  // Screen readers announce every change.
  if (banner.textContent !== text) banner.textContent = text;
  document.title = 'Disconnected';
  document.querySelector('h1')?.replaceChildren('Disconnected');
  document.querySelector('main').toggleAttribute('data-old', true);
}

/** Makes `shown` equal to `next`. Elements stay in place, because a new one would lose a click, the focus or its scroll position. */
function patch(shown, next) {
  if (shown.isEqualNode(next)) return;
  if (shown instanceof Element) {
    patchAttributes(shown, next);
    patchChildren(shown, next);
  } else shown.nodeValue = next.nodeValue;
}

function patchAttributes(shown, next) {
  // The reader opens and closes tables.
  for (const name of shown.getAttributeNames())
    if (name !== 'open' && !next.hasAttribute(name)) shown.removeAttribute(name);
  for (const { name, value } of next.attributes)
    if (shown.getAttribute(name) !== value) shown.setAttribute(name, value);
}

function patchChildren(shown, next) {
  const before = childrenByKey(shown);
  const matches = new Map([...childrenByKey(next)].map(([key, child]) => [child, before.get(key)]));
  let cursor = shown.firstChild;
  const removeUpTo = (end) => {
    while (cursor !== end) {
      const removed = cursor;
      cursor = cursor.nextSibling;
      removed.remove();
    }
  };
  // A copy, because inserting a child takes it from `next`.
  for (const child of Array.from(next.childNodes)) {
    const match = child instanceof Text && cursor instanceof Text ? cursor : matches.get(child);
    if (match?.parentNode === shown) {
      removeUpTo(match);
      patch(match, child);
      cursor = match.nextSibling;
    } else shown.insertBefore(child, cursor);
  }
  removeUpTo(null);
}

/** Elements with the same key are told apart by their order. */
const childrenByKey = (parent) =>
  new Map(
    [...Map.groupBy(parent.children, keyOf)].flatMap(([key, same]) =>
      same.map((child, nth) => [`${key} ${nth}`, child]),
    ),
  );

/** What makes an element the same one in the next version of the page: a section by its heading, a row by its link. */
const keyOf = (element) =>
  [
    element.tagName,
    element.id,
    element.classList[0],
    element.dataset.post,
    element.querySelector(':scope > h2, :scope > summary, :scope > td > a')?.textContent,
  ].join();

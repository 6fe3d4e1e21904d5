// Sends what people do on the page of a game day: `data-post` has the request, a form adds its fields.
/* global askDrill -- of live.js, which is part of the same module */
document.addEventListener('click', (event) => {
  const button = event.target.closest('button[data-post]');
  if (!button || button.ariaDisabled === 'true') return;
  if (button.dataset.confirm && !confirm(button.dataset.confirm)) return;
  void post(button);
});

let isSending = false;

document.addEventListener('submit', async (event) => {
  event.preventDefault();
  // The second tap of a double tap comes before drill has answered the first.
  if (isSending) return;
  const form = event.target;
  const fields = Object.fromEntries([...new FormData(form)].filter(([, value]) => value !== ''));
  const said = form.querySelector('[data-said]');
  said.textContent = '';
  isSending = true;
  const isAdded = await post(form, fields);
  isSending = false;
  if (!isAdded) return;
  said.textContent = 'Added.';
  // People may have begun their next note.
  if (form.elements.text.value === fields.text) form.elements.text.value = '';
});

/** Returns whether drill confirmed the request. If not, the top of the page says so until the next request. */
async function post({ dataset }, fields = {}) {
  const request = { ...JSON.parse(dataset.post), ...fields };
  const by = document.querySelector('input[name=by]').value;
  const body = JSON.stringify(by && request.do !== 'continue' ? { ...request, by } : request);
  const failure = document.querySelector('[data-failed]');
  failure.textContent = '';
  try {
    await askDrill({ method: 'POST', body });
    return true;
  } catch ({ message }) {
    failure.textContent = `${dataset.ifFailed} ${message}`;
    return false;
  }
}

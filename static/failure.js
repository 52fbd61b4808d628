// Says that the app could not start or has stopped, so that it does not seem to load for ever, or to be alive.
const sayWhy = (event) => {
  const message = document.querySelector('.loading');
  const why = event.reason?.message ?? event.message ?? 'a file did not arrive';
  if (message) message.textContent = `Ringside could not start: ${why}. Reload the page to try again.`;
  // The error of a worker arrives only as a text.
  else if (/RuntimeError/.test(event.reason ?? event.error ?? why)) showStop(why);
};

/** Opens the alert that the app has prepared in the user's language. Only the first error tells the cause. */
function showStop(why) {
  const dialog = document.getElementById('stopped');
  if (!dialog || dialog.open) return;
  dialog.querySelector('code').textContent = why;
  dialog.querySelector('button').onclick = () => location.reload();
  // Behind the alert, the app would look alive.
  dialog.onclose = () => dialog.showModal();
  dialog.showModal();
}

addEventListener('unhandledrejection', sayWhy);
addEventListener('error', sayWhy);
// After an update, a cached page may name a program that is gone. The error of its script does not bubble.
addEventListener('error', (event) => event.target instanceof HTMLScriptElement && sayWhy(event), { capture: true });

// With `?heard`, what a screen reader finds is shown beside the app. Both `start.js` and trunk's loader send this event.
if (new URLSearchParams(location.search).has('heard')) {
  addEventListener('TrunkApplicationStarted', () => import('./heard.js'));
}

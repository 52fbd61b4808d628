/** A trap, or a stack overflow in the words of Chrome and Safari, and of Firefox. */
const FATAL = /RuntimeError|Maximum call stack size exceeded|too much recursion/;

// Says that the app could not start or has stopped, so that it does not seem to load for ever, or to be alive.
const sayWhy = (event) => {
  const message = document.querySelector('.loading');
  const why = event.reason?.message ?? event.message ?? 'a file did not arrive';
  if (message) showStartFailure(message, why);
  // An error of a worker ends only that worker, and the app reports it.
  else if (FATAL.test(event.reason ?? event.error ?? why) && !why.includes('The worker ')) showStop(why);
};

function showStartFailure(message, why) {
  // A sandboxed frame without an origin may load no file of the program, however often it is reloaded.
  const isForbidden = top !== self && origin === 'null';
  message.textContent = isForbidden ? 'Ringside could not start: this frame forbids it.' : `Ringside could not start: ${why}. Reload the page to try again.`;
  if (top === self) return;
  const href = location.href.replace(/^([^?#]*)\?[^#]*/, '$1');
  message.append(Object.assign(document.createElement('a'), { href, target: '_blank', textContent: 'Open in its own tab' }));
}

/** Opens the alert that the app has prepared in the user's language. Only the first error tells the cause. */
function showStop(why) {
  const dialog = document.getElementById('stopped');
  if (!dialog || dialog.open) return;
  dialog.querySelector('code').textContent = why;
  const [reload, startAnew] = dialog.querySelectorAll('button');
  reload.onclick = () => location.reload();
  // Without its fragment, the address opens the first run. Back still leads to this one.
  startAnew.onclick = () => location.assign(location.href.split('#')[0]);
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

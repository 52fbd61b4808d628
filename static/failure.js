// Shows why the app could not start, so that it does not seem to load for ever.
const sayWhy = (event) => {
  const message = document.querySelector('.loading');
  const why = event.reason?.message ?? event.message ?? 'a file did not arrive';
  if (message) message.textContent = `Ringside could not start: ${why}. Reload the page to try again.`;
};
addEventListener('unhandledrejection', sayWhy);
addEventListener('error', sayWhy);
// After an update, a cached page may name a program that is gone. The error of its script does not bubble.
addEventListener('error', (event) => event.target instanceof HTMLScriptElement && sayWhy(event), { capture: true });

// With `?heard`, what a screen reader finds is shown beside the app. Both `start.js` and trunk's loader send this event.
if (new URLSearchParams(location.search).has('heard')) {
  addEventListener('TrunkApplicationStarted', () => import('./heard.js'));
}

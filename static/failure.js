// Whatever keeps the page from starting is said, instead of loading for ever.
const sayWhy = (event) => {
  const place = document.querySelector('.loading');
  const why = event.reason?.message ?? event.message ?? 'a file did not arrive';
  if (place) place.textContent = `Ringside could not start: ${why}. Reload the page to try again.`;
};
addEventListener('unhandledrejection', sayWhy);
addEventListener('error', sayWhy);

// With `?heard`, what a screen reader finds is shown beside the page. Both `start.js` and trunk's loader send this event.
if (new URLSearchParams(location.search).has('heard')) {
  addEventListener('TrunkApplicationStarted', () => import('./heard.js'));
}

/** The login page. The session is stored in an HttpOnly cookie. */

const form = document.querySelector('form');
const errorText = document.querySelector('.trouble');

/** The URL fragment still holds the page that the user requested. */
const redirect = () => location.replace('../' + location.hash);

const theme = localStorage.getItem('light');
if (theme) {
  document.documentElement.dataset.light = theme;
}

form.addEventListener('submit', async event => {
  event.preventDefault();
  const button = form.querySelector('button');
  button.disabled = true;
  errorText.textContent = '';
  try {
    const response = await fetch('../session', {
      method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(Object.fromEntries(new FormData(form)))});
    if (response.ok) {
      redirect();
      return;
    }
    errorText.textContent = (await response.json()).message;
  } catch {
    errorText.textContent = 'The node is unreachable.';
  }
  button.disabled = false;
  form.elements.password.select();
});

// A cross-site link omits the cookie, so it leads here even if the user is logged in.
const session = await (await fetch('../session')).json();
if (!session.login || session.user !== null) {
  redirect();
}

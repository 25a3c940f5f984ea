import { useRouter } from 'vitepress';
import { onBeforeUnmount, onMounted } from 'vue';

/**
 * Keeps a component's state in the address, after the #, as parameters such as `system=raft`. An anchor, such as that of
 * "Skip to content", is no state: the page scrolls to the anchor, and the address gets the state back.
 *
 * @param read is called with the state that the address comes with, and whenever somebody changes that state
 * @returns a function that writes a state into the address
 */
export function useAddress(read: (text: string) => void): (text: string) => void {
  let current = '';
  function write(text: string) {
    current = text;
    history.replaceState(history.state, '', text === '' ? location.pathname : `#${text}`);
  }

  let page = '';
  function onChange() {
    const text = location.hash.slice(1);
    // After Back, the address may belong to another page, which has not replaced this one yet.
    if (text === current || nameOfPage() !== page) return;
    if (text.includes('=')) {
      current = text;
      read(text);
    } else if (current !== '') write(current);
  }

  /** If the reader opens a hit of the search with Enter, VitePress would create even the present page anew. */
  function allowsRouteChange(href: string): boolean {
    const { pathname, hash } = new URL(href, location.href);
    if (nameOfPage(pathname) !== page) return true;
    clickLink(hash);
    return false;
  }

  const router = useRouter();
  onMounted(() => {
    page = nameOfPage();
    onChange();
    window.addEventListener('hashchange', onChange);
    router.onBeforeRouteChange = allowsRouteChange;
  });
  onBeforeUnmount(() => {
    window.removeEventListener('hashchange', onChange);
    delete router.onBeforeRouteChange;
  });
  return write;
}

/** VitePress adds `.html` to an address that lacks it. */
const nameOfPage = (path = location.pathname) => path.replace(/(index)?(\.html)?$/, '');

/** For a click within the page, VitePress scrolls to the anchor and fires `hashchange`. */
function clickLink(href: string): void {
  const link = document.body.appendChild(Object.assign(document.createElement('a'), { href }));
  link.click();
  link.remove();
}

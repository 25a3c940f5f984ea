/** Brings into view what the address points to: a heading inside a fold, and the current page in the sidebar. */
import { onContentUpdated } from 'vitepress';
import { onBeforeUnmount, onMounted } from 'vue';

/** Opens every fold around an element. */
export function unfold(element: Element): void {
  for (let fold = element.closest('details'); fold; fold = fold.parentElement?.closest('details') ?? null)
    fold.open = true;
}

function unfoldTarget(): void {
  // The ids of headings need no decoding, and the explorer's addresses may not be decodable.
  const target = document.getElementById(location.hash.slice(1));
  if (!target?.closest('details:not([open])')) return;
  unfold(target);
  target.scrollIntoView();
}

function scrollSidebarToCurrentPage(): void {
  const sidebar = document.querySelector('.VPSidebar');
  const link = sidebar?.querySelector('.is-active')?.getBoundingClientRect();
  if (!sidebar || !link) return;
  // The site's title covers the top of the sidebar.
  const titleBottom = document.querySelector('.VPNav')?.clientHeight ?? 0;
  if (link.top < titleBottom || link.bottom > innerHeight) sidebar.scrollTop += link.top - innerHeight / 2;
}

export function useReveal(): void {
  onContentUpdated(() => {
    unfoldTarget();
    // The sidebar marks its current link after the page is mounted.
    requestAnimationFrame(scrollSidebarToCurrentPage);
  });
  onMounted(() => addEventListener('hashchange', unfoldTarget));
  onBeforeUnmount(() => removeEventListener('hashchange', unfoldTarget));
}

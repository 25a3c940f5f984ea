import './older-browsers.ts';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { defineComponent, h } from 'vue';
import { useReveal } from './reveal.ts';
import './style.css';
import './blocks.css';
import './folds.css';
import './pictures.css';
import './editor.css';
import './explorer.css';
import './front.css';
import './print.css';

const Layout = defineComponent(() => {
  useReveal();
  return () => h(DefaultTheme.Layout);
});

// No component is registered here: each page imports those it uses (build/components.ts).
export default { extends: DefaultTheme, Layout };

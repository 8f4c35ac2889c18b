/** The documentation site. It loads nothing from other hosts, and one build works below every path: see relocatable.ts. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { headingSlug } from '../links.ts';
import { navigation } from '../pages.ts';
import { base, relocatable } from './relocatable.ts';

const pages = join(import.meta.dirname, '../pages');
const sidebar = (folder: string) => navigation(readFileSync(join(pages, folder, 'index.md'), 'utf8'), folder);

/** Three legs. Without an icon, browsers ask for /favicon.ico, which is outside the site if that is below a path. */
const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="M2 4h12M8 4v10M5 4 2 14M11 4l3 10" stroke="#3451b2" stroke-width="2"/></svg>`;

export default {
  ...relocatable,
  base,
  srcDir: 'pages',
  outDir: '../dist/site',
  title: 'trivet',
  head: [['link', { rel: 'icon', href: `data:image/svg+xml,${encodeURIComponent(icon)}` }]],
  description: 'Highly available Kubernetes on your own servers',
  locales: {
    root: { label: 'English', lang: 'en' },
    zh: {
      label: '中文',
      lang: 'zh-CN',
      description: '在自有服务器上部署高可用 Kubernetes',
      themeConfig: {
        sidebar: sidebar('zh'),
        nav: [
          { text: '入门', link: '/zh/first-cluster' },
          { text: '故障排查', link: '/zh/when-it-fails' },
          { text: '命令参考', link: '/reference/commands' },
        ],
        outline: { level: [2, 3], label: '本页目录' },
        docFooter: { prev: '上一页', next: '下一页' },
        darkModeSwitchLabel: '外观',
        lightModeSwitchTitle: '切换到浅色主题',
        darkModeSwitchTitle: '切换到深色主题',
        sidebarMenuLabel: '菜单',
        returnToTopLabel: '返回顶部',
        langMenuLabel: '切换语言',
        skipToContentLabel: '跳到正文',
        notFound: { title: '页面不存在', quote: '', linkText: '返回首页', linkLabel: '返回首页' },
      },
    },
  },
  themeConfig: {
    sidebar: sidebar(''),
    nav: [
      { text: 'Tutorial', link: '/first-cluster' },
      { text: 'Troubleshooting', link: '/when-it-fails' },
      { text: 'Commands', link: '/reference/commands' },
    ],
    outline: { level: [2, 3] },
    // Most pages exist in English only, so switching the language leads to its start page.
    i18nRouting: false,
    notFound: { quote: '' },
    search: {
      provider: 'local',
      options: {
        locales: {
          zh: {
            translations: {
              button: { buttonText: '搜索', buttonAriaLabel: '搜索' },
              modal: {
                displayDetails: '显示详细内容',
                resetButtonTitle: '清空',
                backButtonTitle: '关闭搜索',
                noResultsText: '没有找到：',
                footer: { selectText: '打开', navigateText: '选择', closeText: '关闭' },
              },
            },
          },
        },
        miniSearch: {
          options: {
            // Chinese has no spaces between words: each pair of characters is a term. Runs in the browser too, so it may use nothing from outside.
            tokenize: (text: string) =>
              text.split(/[\s\p{P}]+|(\p{Script=Han}+)/u).flatMap((part = '') => {
                if (!/^\p{Script=Han}{3}/u.test(part)) return part === '' ? [] : [part];
                return Array.from(part.slice(1), (_, index) => part.slice(index, index + 2));
              }),
          },
        },
      },
    },
  },
  markdown: {
    anchor: { slugify: headingSlug },
    config: (md: MarkdownIt) => {
      // Indented code looks like fenced code, with a button to copy it.
      md.renderer.rules.code_block = (tokens, index, ...rest) => {
        const token = tokens[index];
        if (token !== undefined) token.info = /^[\w.]+:( |$)/m.test(token.content) ? 'yaml' : 'sh';
        return md.renderer.rules.fence?.(tokens, index, ...rest) ?? '';
      };
    },
  },
};

/** The part of markdown-it that is used here. */
interface MarkdownIt {
  readonly renderer: { readonly rules: Record<string, Rule | undefined> };
}
type Rule = (tokens: readonly { info: string; readonly content: string }[], index: number, ...rest: readonly unknown[]) => string;

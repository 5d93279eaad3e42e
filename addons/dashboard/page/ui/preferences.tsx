import { Button } from "./parts.tsx";
import { language, t } from "./words.ts";

/** Sets the language and the theme of the document, as the user last chose them. */
export function applyPreferences(): void {
  const root = document.documentElement;
  root.lang = language;
  root.dataset.theme = localStorage.getItem("theme") ??
    (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
}

export function Preferences() {
  function switchTheme(): void {
    const { dataset } = document.documentElement;
    localStorage.setItem("theme", dataset.theme = dataset.theme === "dark" ? "light" : "dark");
    dispatchEvent(new Event("themechange"));
  }
  function switchLanguage(): void {
    localStorage.setItem("language", language === "en" ? "zh" : "en");
    location.reload();
  }
  return (
    <>
      <Button look="quiet" onClick={switchLanguage}>
        {language === "en" ? <span lang="zh">中文</span> : <span lang="en">English</span>}
      </Button>
      <Button look="quiet" icon="moon" label={t("Dark or light")} onClick={switchTheme} />
    </>
  );
}

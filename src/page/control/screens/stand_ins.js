// stand_ins.js - until "Save as preset" exists. A real definition takes precedence.
Reflect.has(window, "saveAsPreset") || Reflect.set(window, "saveAsPreset", () => { location.hash = "salvos"; });

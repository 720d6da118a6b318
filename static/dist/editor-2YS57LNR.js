import{a,b}from"./chunk-3ZGVMEGV.js";import"./chunk-IOKULPCH.js";import"./chunk-XYALOPKJ.js";import"./chunk-GYF6UCMY.js";import"./chunk-ZHHJFCLI.js";export{a as editorOf,b as mountEditor};

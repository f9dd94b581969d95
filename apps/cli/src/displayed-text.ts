/** Characters that have no shape, such as the controls for bidirectional text. They reorder text, or make two texts look the same. */
const INVISIBLE = /[\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u007f-\u009f]/gu;

/** The blocks that Unicode reserves for right-to-left scripts. Their letters and digits reverse the order of the numbers and words near them. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefe\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/gu;

/** A character as JSON may write it. `JSON.stringify` leaves all from DEL on as they are, though U+009B begins a sequence as `ESC [` does. */
export const escaped = (character: string): string =>
  character < ' '
    ? JSON.stringify(character).slice(1, -1)
    : character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/**
 * Escapes every character that could make a terminal draw text in another order than it is stored in. Terminals differ in which direction
 * controls they obey, so only escapes work in all of them. JSON keeps its values, because it has such characters only inside strings.
 */
export const inSignedOrder = (text: string): string => text.replace(INVISIBLE, escaped).replace(RIGHT_TO_LEFT, escaped);

/** Escapes control characters and direction controls, and keeps all letters: for text that a script reads, or that its author will paste. */
export const withoutControls = (text: string): string => text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, escaped);

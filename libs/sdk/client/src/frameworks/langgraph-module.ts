import type * as LangGraph from '@langchain/langgraph';

/** Loads LangGraph, which a program with plain LangChain tools lacks. Bundlers permit a missing import only in `try`. */
export async function loadLangGraph(): Promise<typeof LangGraph> {
  try {
    return await import('@langchain/langgraph');
  } catch (cause) {
    throw new Error('this call needs @langchain/langgraph, which cannot be loaded: install it', { cause });
  }
}

"""Uses RedisVL's indexes, queries and extensions; see README.md."""

from typing import Any

import products
import redis
from products import FIRST, PRODUCTS, SECOND, as_hash, assert_close, assert_prices
from redisvl import query as queries
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query.filter import Num, Tag, Text
from redisvl.utils.vectorize import CustomVectorizer

VECTOR = {"dims": 2, "algorithm": "hnsw", "distance_metric": "cosine", "datatype": "float32"}
FIELDS = [
    *({"name": name, "type": "tag"} for name in ("sku", "category", "owner")),
    {"name": "title", "type": "text"},
    {"name": "price", "type": "numeric", "attrs": {"sortable": True}},
    {"name": "vector", "type": "vector", "attrs": VECTOR},
]
PRICE = ["price"]
# With the default stop words RedisVL would download a list.
TEXT = {"text_field_name": "title", "return_fields": PRICE, "stopwords": None}


def nearest(index: Any, condition: Any = None) -> Any:
    request = queries.VectorQuery(FIRST["vector"], "vector", PRICE, condition, num_results=3)
    return index.query(request)


def query(index: Any) -> None:
    assert_prices(nearest(index), [0, 10, 20])
    assert_close(nearest(index)[1]["vector_distance"], products.NEIGHBOUR_DISTANCE)
    assert_prices(nearest(index, Tag("sku") == SECOND["id"]), [10])
    both = (Tag("owner") == SECOND["owner"]) & (Num("price") > 50)
    assert_prices(nearest(index, both), [70, 90, 110])
    either = (Text("title") % "wint*") | (Text("title") == "wool hat")
    assert_prices(nearest(index, either), [10, 50])
    assert_prices(nearest(index, Tag("category") != ["shoes", "hats"]), [20, 50, 80])
    within = queries.VectorRangeQuery(FIRST["vector"], "vector", PRICE, distance_threshold=0.03)
    assert_prices(index.query(within), [0, 10, 20])
    assert index.query(queries.CountQuery(Num("price").between(20, 50))) == 4
    pages = index.paginate(queries.FilterQuery(return_fields=PRICE, sort_by="price"), page_size=5)
    assert_prices((row for page in pages for row in page), [each["price"] for each in PRODUCTS])


def rank(index: Any) -> None:
    [best, *others] = index.query(queries.TextQuery("red wool coat", **TEXT))
    assert_prices([best], [80])
    assert len(others) == 6
    hybrid = queries.AggregateHybridQuery(
        "wool",
        vector=FIRST["vector"],
        vector_field_name="vector",
        filter_expression=Num("price") < 80,
        num_results=3,
        **TEXT,
    )
    ranked = index.query(hybrid)
    assert_prices(ranked, [10, 0, 20])
    assert_close(ranked[0]["vector_similarity"], 1 - products.NEIGHBOUR_DISTANCE / 2)
    vectors = [
        queries.Vector(vector=PRODUCTS[number]["vector"], field_name="vector") for number in (2, 6)
    ]
    assert_prices(index.query(queries.MultiVectorQuery(vectors, PRICE, num_results=1)), [40])


def check_index(client: Any, storage: str) -> None:
    def load(rows: list[Any]) -> None:
        rows = [{**row, "sku": row["id"]} for row in rows]
        index.load(map(as_hash, rows) if storage == "hash" else rows, id_field="id")

    schema = {"index": {"name": "vl", "prefix": "vl", "storage_type": storage}, "fields": FIELDS}
    index = SearchIndex.from_dict(schema, redis_client=client)
    index.create()
    load(PRODUCTS)
    # This rebuilds the schema from FT.INFO.
    reopened = SearchIndex.from_existing("vl", redis_client=client)
    assert reopened.schema.field_names == index.schema.field_names
    assert reopened.schema.fields["vector"].attrs.dims == 2
    query(reopened)
    rank(index)
    load([{**SECOND, "price": 15, "vector": PRODUCTS[5]["vector"]}])
    index.drop_documents(FIRST["id"])
    assert_prices(nearest(index), [20, 30, 40])
    assert index.clear() == len(PRODUCTS) - 1
    index.delete()
    assert not index.exists()


def check_extensions(client: Any) -> None:
    titles = [product["title"] for product in PRODUCTS]
    vectors = {product["title"]: product["vector"] for product in PRODUCTS}
    model = CustomVectorizer(lambda text, **_: vectors.get(text, [-1.0, 0.0]))
    shared = {"vectorizer": model, "redis_client": client}

    cache = SemanticCache("vl-cache", distance_threshold=0.01, ttl=600, **shared)
    cache.store(titles[0], "in stock")
    assert [hit["response"] for hit in cache.check(titles[1])] == ["in stock"]
    assert cache.check(titles[2]) == []
    # The constructor compares its schema with that of the existing index.
    SemanticCache("vl-cache", **shared).delete()

    history = SemanticMessageHistory("vl-history", distance_threshold=0.01, **shared)
    history.add_messages([{"role": "user", "content": title} for title in titles[:6:2]])
    assert history.get_recent(top_k=2, as_text=True) == [titles[2], titles[4]]
    assert history.get_relevant(titles[5], as_text=True) == [titles[4]]
    history.delete()

    routes = [Route(name="low", references=titles[:2]), Route(name="high", references=titles[9:])]
    # The router leaves a JSON key behind, which must not have the prefix of the index above.
    router = SemanticRouter("router", routes, **shared)
    assert [router(titles[3]).name, router(titles[8]).name] == ["low", "high"]
    router.delete()


def check(mode: str, url: str) -> None:
    kind: Any = redis.RedisCluster if mode == "cluster" else redis.Redis
    with kind.from_url(url) as client:
        check_index(client, "hash")
        check_index(client, "json")
        if mode != "cluster":
            check_extensions(client)


if __name__ == "__main__":
    products.for_each_target(check)

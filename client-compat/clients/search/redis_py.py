"""Searches hashes with redis-py, in RESP2 and RESP3; see README.md."""

from typing import Any

import products
import redis
from products import FIRST, PRODUCTS, SECOND, as_hash, assert_prices
from redis.commands.search import reducers
from redis.commands.search.aggregation import AggregateRequest, Asc, Cursor
from redis.commands.search.field import NumericField, TagField, TextField, VectorField
from redis.commands.search.index_definition import IndexDefinition
from redis.commands.search.query import Query

INDEX = "redis-py"


def key(product: dict[str, Any]) -> str:
    return f"{INDEX}:{product['id']}"


def rows(reply: Any) -> list[Any]:
    """redis-py parses the replies of RESP2 into objects, and returns those of RESP3 as they are."""
    if isinstance(reply, list):
        return rows(reply[0])
    if isinstance(reply, dict):
        return [row["extra_attributes"] for row in reply["results"]]
    if hasattr(reply, "docs"):
        return list(reply.docs)
    return [dict(zip(row[::2], row[1::2])) for row in reply.rows]


def find(index: Any, text: str, order: str = "price") -> list[Any]:
    query = Query(text).return_fields("price", "distance").sort_by(order)
    return rows(index.search(query, {"vector": as_hash(FIRST)["vector"]}))


def store(client: Any, index: Any) -> None:
    vector = VectorField("vector", "FLAT", dict(TYPE="FLOAT32", DIM=2, DISTANCE_METRIC="COSINE"))
    tags = [TagField(name) for name in ("id", "category", "owner")]
    fields = [*tags, TextField("title"), NumericField("price", sortable=True), vector]
    # The first half is indexed by the backfill.
    for number, product in enumerate(PRODUCTS):
        if number == len(PRODUCTS) // 2:
            index.create_index(fields, definition=IndexDefinition(prefix=[f"{INDEX}:"]))
        client.hset(key(product), mapping=as_hash(product))


def query(index: Any) -> None:
    assert_prices(find(index, "running"), [0, 60])
    assert int(index.info()["num_docs"]) == len(PRODUCTS)
    assert_prices(find(index, f"@id:{{{SECOND['id']}}}"), [10])
    assert_prices(find(index, f"@owner:{{{SECOND['owner']}}} @price:[(10 50]"), [30, 50])
    nearest = find(index, "*=>[KNN 3 @vector $vector AS distance]", "distance")
    assert_prices(nearest, [0, 10, 20])
    products.assert_close(nearest[1]["distance"], products.NEIGHBOUR_DISTANCE)
    assert_prices(find(index, "(wool)=>[KNN 1 @vector $vector]"), [10])
    assert_prices(find(index, "@vector:[VECTOR_RANGE 0.03 $vector]"), [0, 10, 20])
    [marked] = rows(index.search(Query("winter").return_fields("title").highlight()))
    assert marked["title"] == "long <b>winter</b> coat"


def aggregate(index: Any) -> None:
    sums = AggregateRequest("*").group_by("@category", reducers.sum("@price").alias("price"))
    assert_prices(rows(index.aggregate(sums.sort_by(Asc("@price")))), [180, 220, 260])
    page = index.aggregate(AggregateRequest("*").sort_by(Asc("@price"), max=100).cursor(5))
    found = rows(page)
    assert len(found) == 5
    while cursor := page[1] if isinstance(page, list) else page.cursor.cid:
        page = index.aggregate(Cursor(cursor))
        found += rows(page)
    assert_prices(found, [product["price"] for product in PRODUCTS])


def change(client: Any, index: Any) -> None:
    client.hset(key(SECOND), mapping={"title": "red cap", "price": 15})
    client.delete(key(FIRST))
    assert_prices(find(index, "red"), [15, 40, 80])
    index.dropindex(delete_documents=True)
    assert not any(client.exists(key(product)) for product in PRODUCTS)
    try:
        index.info()
    except redis.ResponseError as error:
        assert "Unknown index name" in str(error), error
    else:
        raise AssertionError("the index still exists")


def check(mode: str, url: str) -> None:
    for protocol in (2, 3):
        kind: Any = redis.RedisCluster if mode == "cluster" else redis.Redis
        with kind.from_url(url, protocol=protocol, decode_responses=True) as client:
            index = client.ft(INDEX)
            store(client, index)
            query(index)
            aggregate(index)
            change(client, index)


if __name__ == "__main__":
    products.for_each_target(check)
